# Uses the job queue through the beanstalkd client of Debian (ruby-beaneater), while servers are
# killed. Arguments: the server's address, and a command that kills the leader and starts it again.
require 'beaneater'

address, kill_leader = ARGV

def expect(what, is, should)
  abort "#{what}: #{is.inspect}, but expected #{should.inspect}" unless is == should
end

# Each state of a job.
queue = Beaneater.new(address)
mail = queue.tubes['mail']
mail.put 'later', pri: 9, delay: 0, ttr: 60
mail.put "two\r\nlines", pri: 1, ttr: 60
mail.put 'delayed', pri: 0, delay: 1
queue.tubes.watch! 'mail'
job = queue.tubes.reserve
expect 'the most urgent job', job.body, "two\r\nlines"
expect 'its state', [job.stats.state, job.stats.reserves], ['reserved', 1]
expect 'the version', queue.stats.version, '1.12'
expect 'the clients of the tube', [mail.stats.current_using, mail.stats.current_watching], [1, 1]
job.touch
job.release pri: 20
expect 'the next ready job', mail.peek(:ready).body, 'later'
expect 'the next delayed job', mail.peek(:delayed).body, 'delayed'
later = queue.tubes.reserve(0)
later.bury
expect 'buried jobs', mail.stats.current_jobs_buried, 1
expect 'kicked jobs', mail.kick(5)[:id], '1'
Beaneater.new(address).tap { |other| other.tubes.watch!('mail'); other.tubes.reserve; other.close }
expect 'all jobs', 3.times.map { queue.tubes.reserve(5).tap(&:delete).body }.sort,
       ['delayed', 'later', "two\r\nlines"]
begin
  queue.tubes.reserve(1)
  abort 'a job came from an empty tube'
rescue Beaneater::TimedOutError
end
begin
  job.delete
  abort 'a job was deleted twice'
rescue Beaneater::NotFoundError
end

# Workers wait for jobs, and every job must be finished once, although leaders are killed.
JOBS = 600
finished = Queue.new

# A method, because blocks would share the variables of this file.
def finish_jobs(address, finished)
  queue = Beaneater.new(address)
  queue.tubes.watch! 'work'
  while (job = queue.tubes.reserve).body != 'stop'
    job.delete
    finished << job.body
  end
  job.delete
end
workers = 4.times.map { Thread.new { finish_jobs(address, finished) } }
producers = 2.times.map do |producer|
  Thread.new do
    work = Beaneater.new(address).tubes['work']
    (JOBS / 2).times do |i|
      work.put "#{producer}.#{i}", ttr: 120
      sleep 0.005
    end
  end
end
2.times do
  sleep 0.5
  system(kill_leader, out: File::NULL) or abort "#{kill_leader} failed"
end
producers.each(&:join)
work = Beaneater.new(address).tubes['work']
4.times { work.put 'stop', pri: 4_000_000_000 }
workers.each(&:join)
all = finished.size.times.map { finished.pop }
expect 'jobs finished twice', all.tally.select { |_, count| count > 1 }, {}
expect 'finished jobs', all.size, JOBS
expect 'jobs left', queue.stats.current_jobs_ready + queue.stats.current_jobs_reserved, 0
puts "#{JOBS} jobs, each finished once, while two leaders were killed"
