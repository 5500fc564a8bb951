//! Connects the crate `raft` to Wavetank (docs/kits.md in the manual).

use raft::{Config, Message, Raft};
use std::{net::SocketAddr, time::Duration};
use tokio::runtime::Runtime;
use wavetank::{Host, Role, State};

struct Adapter {
    host: Host,
    runtime: Runtime,
    raft: Raft,
}

fn config_of(host: Host) -> Config {
    let time = |nanoseconds| Duration::from_nanos(nanoseconds as u64);
    Config {
        id: host.id(),
        addresses: (1..=host.servers()).map(|id| SocketAddr::from(([127, 0, 0, 1], 7000 + id as u16))).collect(),
        folder: "raft".into(),
        heartbeat: time(host.heartbeat_interval()),
        election_min: time(host.election_timeout().0),
        election_max: time(host.election_timeout().1),
        apply: Box::new(move |index, command| {
            host.reply(wavetank::request_of(command), &host.apply(index as u64, command));
        }),
        on_error: Box::new(move |_| host.stop()),
    }
}

wavetank::export! {
    impl ThreadedServer for Adapter {
        fn start(host: Host) -> Adapter {
            let runtime = Runtime::new().unwrap(); // as #[tokio::main] does
            let raft = runtime.block_on(Raft::start(config_of(host))).map_err(|_| host.stop()).unwrap();
            Adapter { host, runtime, raft }
        }

        // `apply` answers the client.
        fn request(&self, request: u64, command: &[u8], _is_read: bool) {
            if let Err(leader) = self.runtime.block_on(self.raft.propose(command.to_vec())) {
                self.host.refuse(request, leader);
            }
        }

        fn state(&self) -> State {
            let it = self.raft.status();
            let role = match it.role {
                raft::Role::Follower => Role::Follower,
                raft::Role::Candidate => Role::Candidate,
                raft::Role::Leader => Role::Leader,
            };
            let (commit, last) = (it.commit as u64, it.log.len() as u64);
            State { term: it.term, vote: it.vote, role, commit, applied: commit, last, ..State::default() }
        }

        // Optional. With it, Wavetank compares the logs.
        fn entry(&self, index: u64) -> (u64, Vec<u8>) {
            let entry = &self.raft.status().log[index as usize - 1];
            (entry.term, entry.command.clone())
        }

        // Optional. It gets the data of a connection from a write on, which may be cut off.
        fn describe(&self, mut bytes: &[u8]) -> String {
            Message::decode(&mut bytes).map_or("Fragment".into(), |it| {
                format!("{:?}{{term:{} index:{} entries:{}}}", it.kind, it.term, it.index, it.entries.len())
            })
        }
    }
}
