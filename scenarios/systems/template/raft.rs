// A Raft that elects a leader (paper 5.2). It has no log yet, so it refuses all clients.
// What a server must do is described in kit/lib.rs, and exactly in wavetank_system.h.
// RequestVote is a call, and a heartbeat is a plain message. Each consists of a term.

use wavetank::{Call, Events, Host, Role, Sent, State, Store};
use wavetank_kit as wavetank;

// Of the next heartbeat if the server leads, otherwise of its election timeout.
const TIMER: u64 = 0;

struct Raft {
    host: Host,
    events: Events,
    store: Store, // term and vote; it has room for a log and a snapshot
    role: Role,
    leader: u32,
    votes: u32,
}

fn term_in(message: &[u8]) -> u64 {
    u64::from_le_bytes(message.try_into().unwrap())
}

impl Raft {
    // If the disk fails, the server ends here: what it does afterwards has no effect.
    fn save(&mut self, term: u64, vote: u32) {
        self.store.set_vote(term, vote);
        self.store.sync();
    }

    fn wait_for_leader(&mut self) {
        self.events.set_timer(TIMER, self.host.random_election_timeout());
    }

    fn others(&self) -> Vec<u32> {
        (1..=self.host.servers()).filter(|id| *id != self.host.id()).collect()
    }

    fn campaign(&mut self) {
        self.role = Role::Candidate;
        self.leader = 0;
        self.votes = 0;
        self.save(self.store.term() + 1, self.host.id());
        self.wait_for_leader();
        for to in self.others() {
            self.events.call(to, &self.store.term().to_le_bytes(), self.host.election_timeout().1);
        }
        self.count_vote();
    }

    fn count_vote(&mut self) {
        self.votes += 1;
        if self.votes * 2 > self.host.servers() {
            self.lead();
        }
    }

    fn lead(&mut self) {
        self.role = Role::Leader;
        self.leader = self.host.id();
        for to in self.others() {
            self.host.send(to, &self.store.term().to_le_bytes());
        }
        self.events.set_timer(TIMER, self.host.heartbeat_interval());
    }

    fn follow(&mut self, term: u64) {
        if term > self.store.term() {
            self.save(term, 0);
        }
        if self.role == Role::Leader {
            self.wait_for_leader();
        }
        self.role = Role::Follower;
    }

    // The reply is the term in which the vote is granted, or 0.
    fn on_request_vote(&mut self, from: u32, term: u64) -> u64 {
        if term > self.store.term() {
            self.follow(term);
        }
        if term < self.store.term() || self.store.vote() != 0 {
            return 0;
        }
        self.save(term, from);
        self.wait_for_leader();
        term
    }

    fn on_heartbeat(&mut self, from: u32, term: u64) {
        if term >= self.store.term() {
            self.follow(term);
            self.leader = from;
            self.wait_for_leader();
        }
    }

    fn handle_calls(&mut self) {
        while let Some(event) = self.events.next_call() {
            match event {
                Call::Request { from, call, data } => {
                    let granted = self.on_request_vote(from, term_in(&data));
                    self.events.answer(call, &granted.to_le_bytes());
                }
                Call::Reply { data, .. } => {
                    if self.role == Role::Candidate && term_in(&data) == self.store.term() {
                        self.count_vote();
                    }
                }
                Call::Failed { .. } => {}
            }
        }
    }
}

wavetank::export! {
    impl Server for Raft {
        fn start(host: Host) -> Raft {
            let (events, store) = (Events::new(host), Store::open(host, "store"));
            let mut server = Raft { host, events, store, role: Role::Follower, leader: 0, votes: 0 };
            server.wait_for_leader();
            server
        }

        fn disk_faults() -> i32 {
            wavetank::DISK_ERRORS | wavetank::DISK_DAMAGE
        }

        fn receive(&mut self, from: u32, message: &[u8]) {
            if !self.events.receive(from, message) {
                self.on_heartbeat(from, term_in(message));
            }
            self.handle_calls();
        }

        fn wake(&mut self) {
            while self.events.due_timer().is_some() {
                if self.role == Role::Leader {
                    self.lead();
                } else {
                    self.campaign();
                }
            }
            self.handle_calls();
        }

        // Next: put the command into the log (Store::append).
        fn request(&mut self, request: u64, _command: &[u8], _is_read: bool) {
            self.host.refuse(request, self.leader);
        }

        fn state(&self) -> State {
            State { term: self.store.term(), vote: self.store.vote(), role: self.role, ..State::default() }
        }

        // For `replay --narrate`, and for the explanation of a failure.
        fn describe(&self, message: &[u8]) -> String {
            match Sent::of(message) {
                Sent::Plain(data) => format!("Heartbeat{{term:{}}}", term_in(&data)),
                Sent::Request(data) => format!("RequestVote{{term:{}}}", term_in(&data)),
                Sent::Reply(data) => format!("Vote{{term:{}}}", term_in(&data)),
                Sent::Connect => "Connect".to_string(),
            }
        }
    }
}
