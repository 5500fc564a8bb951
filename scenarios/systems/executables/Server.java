// A small key-value server on Raft for the JVM: blocking sockets, a thread for each connection, and
// one lock. It is model-written, and uses nothing of Wavetank. It has no snapshots, and its members
// are fixed.
//
//   java Server ID ADDRESS,ADDRESS,... FOLDER HEARTBEAT_MS ELECTION_MS
//
// Clients and the other servers send lines to port 27000. Reads go through the log, too.
//   clients:  GET key | PUT key value | CAS key expected value
//   servers:  V from term lastIndex lastTerm                         RequestVote
//             v from term granted                                    its reply
//             A from term prevIndex prevTerm commit {|term command}  AppendEntries
//             a from term success index                              its reply
// Each line of the log file is a checksum and "T term vote" or "E index term command".
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

public final class Server {
    private static final int PORT = 27000;
    private static final int BATCH_MAX = 64;
    private static final int OUTBOX_MAX = 1000;
    private static final int ANSWER_TIMEOUT_SECONDS = 30;

    private enum Role { follower, candidate, leader }

    // The answer is null unless a client of this server waits for it.
    private record Entry(int term, String command, CompletableFuture<String> answer) {}

    private record Message(int from, int term, int first, int second, int third) {}

    private interface Job {
        void run() throws Exception;
    }

    private final int id;
    private final String[] addresses;
    private final int heartbeatMs;
    private final int electionMs;
    private final Map<Integer, BlockingQueue<String>> outboxes = new TreeMap<>();
    private final Random random = new Random();
    private final StringBuilder unwritten = new StringBuilder();
    private FileChannel file;
    private long deadlineMs;
    private String lastReport = "";

    private final List<Entry> log = new ArrayList<>(List.of(new Entry(0, "", null)));
    private final Map<String, String> store = new HashMap<>();
    private final Set<Integer> votes = new HashSet<>();
    private final int[] nextIndex;
    private final int[] matchIndex;
    private Role role = Role.follower;
    private int currentTerm;
    private int votedFor;
    private int leader;
    private int commitIndex;

    private Server(String[] words) {
        id = Integer.parseInt(words[0]);
        addresses = words[1].split(",");
        heartbeatMs = Integer.parseInt(words[3]);
        electionMs = Integer.parseInt(words[4]);
        nextIndex = new int[addresses.length + 1];
        matchIndex = new int[addresses.length + 1];
        for (int other = 1; other <= addresses.length; ++other) {
            if (other != id) outboxes.put(other, new ArrayBlockingQueue<>(OUTBOX_MAX));
        }
    }

    public static void main(String[] words) throws IOException {
        Thread.setDefaultUncaughtExceptionHandler((thread, error) -> fail(error));
        Server server = new Server(words);
        server.recover(Path.of(words[2]));
        server.waitForLeader();
        for (int other : server.outboxes.keySet()) start(() -> server.deliver(other));
        start(server::keepTime);
        InetAddress own = InetAddress.getByName(server.addresses[server.id - 1]);
        try (ServerSocket listener = new ServerSocket(PORT, 64, own)) {
            while (true) {
                Socket socket = listener.accept();
                start(() -> server.serve(socket));
            }
        }
    }

    private static void start(Job job) {
        new Thread(() -> {
            try {
                job.run();
            } catch (Exception error) {
                fail(error);
            }
        }).start();
    }

    private static void fail(Throwable error) {
        error.printStackTrace();
        Runtime.getRuntime().halt(1);
    }

    private static long nowMs() {
        return System.nanoTime() / 1_000_000;
    }

    private static byte[] bytesOf(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }

    // --- The disk ---

    private void save(String record) {
        unwritten.append(record.hashCode()).append(' ').append(record).append('\n');
    }

    private void makeDurable() {
        if (unwritten.isEmpty()) return;
        try {
            ByteBuffer bytes = ByteBuffer.wrap(bytesOf(unwritten.toString()));
            while (bytes.hasRemaining()) file.write(bytes);
            file.force(false);
        } catch (IOException error) {
            fail(error);
        }
        unwritten.setLength(0);
    }

    // A crash may have torn the end of the file, which nobody has been told about.
    // After a failed sync, Linux may still show data that it will never store, so all is written again.
    private void recover(Path folder) throws IOException {
        Path path = folder.resolve("log");
        file = FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        String[] lines = Files.readString(path, StandardCharsets.ISO_8859_1).split("\n", -1);
        for (int i = 0; i + 1 < lines.length; ++i) {
            String record = lines[i].substring(lines[i].indexOf(' ') + 1);
            if (!lines[i].equals(record.hashCode() + " " + record)) break;
            String[] fields = record.split(" ", 4);
            int first = Integer.parseInt(fields[1]);
            int second = Integer.parseInt(fields[2]);
            if (fields[0].equals("E")) {
                putEntry(first, new Entry(second, fields[3], null));
            } else {
                currentTerm = first;
                votedFor = second;
            }
            save(record);
        }
        makeDurable();
        file.truncate(file.position()).force(true);
        try (FileChannel parent = FileChannel.open(folder)) {
            parent.force(true);
        }
    }

    // This line is optional, like that of putEntry. With them, Wavetank also checks terms, votes and logs.
    private void report() {
        makeDurable();
        String line = "wavetank: term=" + currentTerm + " role=" + role + " vote=" + votedFor
                + " commit=" + commitIndex;
        if (!line.equals(lastReport)) System.out.println(line);
        lastReport = line;
    }

    // --- The network ---

    // A full outbox loses the message, as a network may.
    private void send(int to, char kind, String rest) {
        makeDurable();
        outboxes.get(to).offer(kind + " " + id + " " + currentTerm + " " + rest + "\n");
    }

    private void deliver(int to) throws InterruptedException {
        BlockingQueue<String> outbox = outboxes.get(to);
        while (true) {
            String line = outbox.take();
            try (Socket socket = new Socket()) {
                socket.connect(new InetSocketAddress(addresses[to - 1], PORT), electionMs);
                for (;; line = outbox.take()) socket.getOutputStream().write(bytesOf(line));
            } catch (IOException broken) {
                outbox.clear();
            }
        }
    }

    private void serve(Socket socket) {
        try (socket) {
            InputStream in = new BufferedInputStream(socket.getInputStream());
            StringBuilder line = new StringBuilder();
            for (int next = in.read(); next >= 0; next = in.read()) {
                if (next != '\n') {
                    line.append((char) next);
                    continue;
                }
                if (line.charAt(1) == ' ') {
                    onMessage(line.toString());
                } else {
                    socket.getOutputStream().write(bytesOf(onCommand(line.toString()).join() + "\n"));
                }
                line.setLength(0);
            }
        } catch (IOException broken) {
            // The other side connects again.
        }
    }

    // --- Raft ---

    private int lastIndex() {
        return log.size() - 1;
    }

    // Replaces the entries from `index` on.
    private void putEntry(int index, Entry entry) {
        log.subList(index, log.size()).clear();
        log.add(entry);
        System.out.println("wavetank: entry=" + index + " term=" + entry.term + " data=" + entry.command.hashCode());
        lastReport = "";
    }

    private void append(int index, Entry entry) {
        putEntry(index, entry);
        save("E " + index + " " + entry.term + " " + entry.command);
    }

    private void setTermAndVote(int term, int vote) {
        currentTerm = term;
        votedFor = vote;
        save("T " + term + " " + vote);
    }

    private void waitForLeader() {
        deadlineMs = nowMs() + electionMs + random.nextInt(electionMs);
    }

    private synchronized void keepTime() throws InterruptedException {
        while (true) {
            report();
            wait(Math.max(deadlineMs - nowMs(), 1));
            if (nowMs() < deadlineMs) continue;
            if (role == Role.leader) {
                replicateToAll();
            } else {
                campaign();
            }
        }
    }

    private void campaign() {
        setTermAndVote(currentTerm + 1, id);
        role = Role.candidate;
        leader = 0;
        votes.clear();
        waitForLeader();
        for (int to : outboxes.keySet()) send(to, 'V', lastIndex() + " " + log.get(lastIndex()).term);
        countVote(id);
    }

    private void countVote(int from) {
        votes.add(from);
        if (votes.size() * 2 <= addresses.length) return;
        role = Role.leader;
        leader = id;
        Arrays.fill(nextIndex, log.size());
        Arrays.fill(matchIndex, 0);
        append(log.size(), new Entry(currentTerm, "NOP", null)); // Paper 8: it commits the earlier entries.
        replicateToAll();
        notifyAll(); // The next heartbeat is due before the election timeout.
    }

    private void replicate(int to) {
        int before = nextIndex[to] - 1;
        StringBuilder text = new StringBuilder(before + " " + log.get(before).term + " " + commitIndex + " ");
        for (; nextIndex[to] <= Math.min(lastIndex(), before + BATCH_MAX); ++nextIndex[to]) {
            Entry entry = log.get(nextIndex[to]);
            text.append('|').append(entry.term).append(' ').append(entry.command);
        }
        send(to, 'A', text.toString());
    }

    private void replicateToAll() {
        makeDurable();
        outboxes.keySet().forEach(this::replicate);
        onMatch(id, lastIndex());
        deadlineMs = nowMs() + heartbeatMs;
    }

    private void onMatch(int server, int index) {
        matchIndex[server] = Math.max(matchIndex[server], index);
        int[] sorted = Arrays.copyOfRange(matchIndex, 1, matchIndex.length);
        Arrays.sort(sorted);
        int ofMajority = sorted[(sorted.length - 1) / 2];
        if (log.get(ofMajority).term == currentTerm) commitUpTo(ofMajority); // Paper 5.4.2
    }

    private void commitUpTo(int index) {
        while (commitIndex < index) {
            Entry entry = log.get(++commitIndex);
            String[] words = entry.command.split(" ");
            String answer = "NONE";
            if (words[0].equals("GET") && store.containsKey(words[1])) answer = "VALUE " + store.get(words[1]);
            if (words[0].equals("PUT") || (words[0].equals("CAS") && words[2].equals(store.get(words[1])))) {
                store.put(words[1], words[words.length - 1]);
                answer = "OK";
            }
            if (entry.answer != null) entry.answer.complete(answer);
        }
    }

    private synchronized CompletableFuture<String> onCommand(String command) {
        if (role != Role.leader) return CompletableFuture.completedFuture("NOTLEADER " + leader);
        Entry entry = new Entry(currentTerm, command, new CompletableFuture<>());
        append(log.size(), entry);
        replicateToAll();
        report();
        return entry.answer.completeOnTimeout("UNKNOWN", ANSWER_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    private synchronized void onMessage(String line) {
        String[] batch = line.split("\\|");
        String[] words = batch[0].split(" ");
        int[] numbers = new int[5];
        for (int i = 1; i < words.length; ++i) numbers[i - 1] = Integer.parseInt(words[i]);
        Message message = new Message(numbers[0], numbers[1], numbers[2], numbers[3], numbers[4]);
        if (message.term > currentTerm) {
            if (role == Role.leader) waitForLeader();
            role = Role.follower;
            leader = 0;
            setTermAndVote(message.term, 0);
        }
        char kind = line.charAt(0);
        boolean isOfThisTerm = message.term == currentTerm;
        if (kind == 'V') onRequestVote(message);
        if (kind == 'A') onAppendEntries(message, batch);
        if (kind == 'v' && isOfThisTerm && role == Role.candidate && message.first == 1) countVote(message.from);
        if (kind == 'a' && isOfThisTerm && role == Role.leader) onAppendReply(message);
        report();
    }

    private void onRequestVote(Message request) {
        int lastTerm = log.get(lastIndex()).term;
        boolean isUpToDate = // Paper 5.4.1
                request.second > lastTerm || (request.second == lastTerm && request.first >= lastIndex());
        boolean grants = request.term == currentTerm && (votedFor == 0 || votedFor == request.from) && isUpToDate;
        if (grants) {
            setTermAndVote(currentTerm, request.from);
            waitForLeader();
        }
        send(request.from, 'v', grants ? "1" : "0");
    }

    private void onAppendEntries(Message request, String[] batch) {
        int index = request.first;
        if (request.term == currentTerm) {
            role = Role.follower;
            leader = request.from;
            waitForLeader();
        }
        if (request.term < currentTerm || index > lastIndex() || log.get(index).term != request.second) {
            send(request.from, 'a', "0 " + (index > lastIndex() ? lastIndex() : commitIndex));
            return;
        }
        for (int i = 1; i < batch.length; ++i) {
            String[] fields = batch[i].split(" ", 2);
            int term = Integer.parseInt(fields[0]);
            if (++index > lastIndex() || log.get(index).term != term) append(index, new Entry(term, fields[1], null));
        }
        commitUpTo(Math.min(request.third, index));
        send(request.from, 'a', "1 " + index);
    }

    private void onAppendReply(Message reply) {
        if (reply.first == 1) {
            onMatch(reply.from, reply.second);
        } else {
            nextIndex[reply.from] = Math.min(nextIndex[reply.from], reply.second + 1);
        }
        if (nextIndex[reply.from] <= lastIndex()) replicate(reply.from);
    }
}
