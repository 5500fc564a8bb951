// A Raft that elects a leader (paper 5.2). It has no log yet, so it refuses all clients.
// What the exported functions must do is described in wavetank_system.h, and the kit in
// wavetank_system.rs. RequestVote is a call, and a heartbeat is a plain message. Each consists of a term.

#[path = "wavetank_system.rs"]
mod wavetank;
use wavetank::{Bytes, Call, Events, Host, Sent, State, Store, CANDIDATE, FOLLOWER, LEADER};

// Of the next heartbeat if the server leads, otherwise of its election timeout.
const TIMER: u64 = 0;

pub struct Server {
    host: Host,
    events: Events,
    store: Store, // term and vote; it has room for a log and a snapshot
    role: u32,
    leader: u32,
    votes: u32,
}

fn term_in(message: &[u8]) -> u64 {
    u64::from_le_bytes(message.try_into().unwrap())
}

impl Server {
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
        self.role = CANDIDATE;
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
        self.role = LEADER;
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
        if self.role == LEADER {
            self.wait_for_leader();
        }
        self.role = FOLLOWER;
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
                    if self.role == CANDIDATE && term_in(&data) == self.store.term() {
                        self.count_vote();
                    }
                }
                Call::Failed { .. } => {}
            }
        }
    }
}

fn of<'a>(server: *mut Server) -> &'a mut Server {
    unsafe { &mut *server }
}

#[no_mangle]
pub extern "C" fn wavetank_create(host: Host) -> *mut Server {
    if host.version() < wavetank::VERSION {
        return std::ptr::null_mut();
    }
    let (events, store) = (Events::new(host), Store::open(host, "store"));
    let mut server = Server { host, events, store, role: FOLLOWER, leader: 0, votes: 0 };
    server.events.reconnect_on_failure();
    server.wait_for_leader();
    Box::into_raw(Box::new(server))
}

#[no_mangle]
pub extern "C" fn wavetank_disk_faults() -> i32 {
    wavetank::DISK_ERRORS | wavetank::DISK_DAMAGE
}

#[no_mangle]
pub extern "C" fn wavetank_receive(server: *mut Server, from: u32, message: Bytes) {
    let server = of(server);
    if !server.events.receive(from, message.get()) {
        server.on_heartbeat(from, term_in(message.get()));
    }
    server.handle_calls();
}

#[no_mangle]
pub extern "C" fn wavetank_wake(server: *mut Server) {
    let server = of(server);
    while server.events.due_timer().is_some() {
        if server.role == LEADER {
            server.lead();
        } else {
            server.campaign();
        }
    }
    server.handle_calls();
}

// Next: put the command into the log (Store::append).
#[no_mangle]
pub extern "C" fn wavetank_request(server: *mut Server, request: u64, _command: Bytes, _: i32) {
    let server = of(server);
    server.host.refuse(request, server.leader);
}

#[no_mangle]
pub extern "C" fn wavetank_look(server: *mut Server, state: &mut State) {
    let server = of(server);
    state.term = server.store.term();
    state.vote = server.store.vote();
    state.role = server.role;
}

// For `replay --narrate`, and for the explanation of a failure.
#[no_mangle]
pub extern "C" fn wavetank_describe(_: *mut Server, message: Bytes, text: *mut u8, size: usize) {
    wavetank::describe(message, text, size, |sent| match sent {
        Sent::Plain(data) => format!("Heartbeat{{term:{}}}", term_in(&data)),
        Sent::Request(data) => format!("RequestVote{{term:{}}}", term_in(&data)),
        Sent::Reply(data) => format!("Vote{{term:{}}}", term_in(&data)),
        Sent::Connect => "Connect".to_string(),
    });
}

#[no_mangle]
pub extern "C" fn wavetank_destroy(server: *mut Server) {
    drop(unsafe { Box::from_raw(server) });
}
