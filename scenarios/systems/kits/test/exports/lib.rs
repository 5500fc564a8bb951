//! Has every function of `Server`, and logs its arguments for host.c.
#![forbid(unsafe_code)]

use std::sync::Mutex;
use wavetank::{AdminRequest, Check, Host, Operation, Role, State};

// The macro uses this name, too.
struct It(Host);

static FIRST_HOST: Mutex<Option<Host>> = Mutex::new(None);

wavetank::export! {
    impl Server for It {
        fn start(host: Host) -> It {
            FIRST_HOST.lock().unwrap().get_or_insert(host);
            host.log(&format!("start {} {}", host.id(), host.run_random()));
            It(host)
        }
        fn state(&self) -> State {
            State {
                term: 1, role: Role::Leader, commit: 3, applied: 4, last: 5, first: 6, vote: 7, voters: 8, voters_index: 9
            }
        }
        fn request(&mut self, request: u64, command: &[u8], is_read: bool) {
            self.0.log(&format!("request {request} {command:?} {is_read}"));
        }
        fn operation(&mut self, request: u64, operation: Operation) {
            self.0.log(&format!("{operation:?}"));
            match operation {
                Operation::Read { .. } => self.0.reply_none(request),
                _ => self.0.reply(request, b""),
            }
        }
        fn receive(&mut self, from: u32, message: &[u8]) {
            let host = self.0;
            match message {
                b"thread" => std::thread::spawn(move || host.log("")).join().unwrap(),
                b"old host" => FIRST_HOST.lock().unwrap().unwrap().log(""),
                b"panic" => panic!("on purpose"),
                _ => host.log(&format!("receive {from} {message:?}")),
            }
        }
        fn wake(&mut self) { self.0.log("wake") }
        fn synced(&mut self, token: u64, failed: bool) { self.0.log(&format!("synced {token} {failed}")) }
        fn admin_request(&mut self, request: u64, what: AdminRequest) { self.0.log(&format!("{request} {what:?}")) }
        fn entry(&self, index: u64) -> (u64, Vec<u8>) { (2, format!("the members, as entry {index}").into()) }
        fn learners(&self) -> u64 { 1 << 40 }
        fn describe(&self, message: &[u8]) -> String { format!("{}äö", message.len()) }
        fn deadlock(&self) -> String { "stuck".into() }
        fn disk_faults() -> i32 { wavetank::DISK_DAMAGE }
        fn unsupported_admin_requests() -> i32 { wavetank::NO_LEADER_REMOVAL }
        fn traits() -> i32 { wavetank::COMPLETES_ADMIN_REQUESTS }
        fn checks() -> Vec<Check> {
            let missing = Check { what: "b".into(), missing_because: Some("c".into()), effect: wavetank::VOIDS_FAILURE };
            vec![Check { what: "a".into(), effect: wavetank::UNMET, ..Check::default() }, missing]
        }
    }
}
