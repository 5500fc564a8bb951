//! Connects a Raft to Wavetank, without unsafe code. Implement [`Server`] or [`ThreadedServer`] inside
//! [`export!`], in a crate of the type `cdylib`.
//!
//! The manual is docs/kits.md. `wavetank_system.h` has the exact rules of each function and flag.
//! It calls a read a *question*, an admin request an *order*, and [`Server::state`] `wavetank_look`.

#[doc(hidden)]
pub mod exports;
mod guard;
mod wavetank_system;

pub use wavetank_system::{request_of, Call, Entry, Events, Host, Journal, Sent, Snapshot, Store, Syncs};
pub use wavetank_system::{COMPLETES_ORDERS as COMPLETES_ADMIN_REQUESTS, REPLACES_USELESS_LEADERS};
pub use wavetank_system::{DISK_DAMAGE, DISK_ERRORS, SHOWS_ONLY_APPLIED, STOPS_ON_PURPOSE};
pub use wavetank_system::{NO_DEMOTION, NO_LEADER_REMOVAL, NO_OLD_IDS, NO_TRANSFERS};

/// For [`ThreadedServer::threads`]: no thread is interrupted so that another one runs.
pub const NO_SWITCHES: i32 = 1;
/// For [`ThreadedServer::threads`]: no thread is delayed while it could run.
pub const NO_HOLD_UPS: i32 = 2;
/// For [`ThreadedServer::threads`]: a new name is durable after any sync, not only after that of its folder.
pub const SYNCS_COVER_ALL_NAMES: i32 = 8;
/// For [`Server::traits`]: a store has only reads and writes, so it gets no [`Operation::CompareAndSet`].
pub const NO_CAS: i32 = 1024;

#[repr(u32)]
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Role {
    /// Also during a pre-vote.
    #[default]
    Follower,
    Candidate,
    Leader,
    /// Since its start, the server could not be asked. The rest of its [`State`] is ignored.
    NotKnownYet,
    /// A follower that has no state machine.
    Witness = 8,
}

/// What a server reports after each event. The fields from `first` on may stay 0.
#[repr(C)]
#[derive(Clone, Copy, Debug, Default)]
pub struct State {
    pub term: u64,
    pub role: Role,
    pub commit: u64,
    pub applied: u64,
    /// The index of the last entry. A log begins at 1.
    pub last: u64,
    /// The index of the first entry, if a snapshot has replaced some.
    pub first: u64,
    pub vote: u32,
    /// Bit 0 is server 1.
    pub voters: u64,
    /// The index of the entry that made them the voters.
    pub voters_index: u64,
}

/// What a client asks of a whole key-value store. Answer a read with the value, and the others with no
/// bytes. Use [`Host::reply_none`] if the key does not exist, or has another value than `expected`.
#[derive(Clone, Copy, Debug)]
pub enum Operation<'a> {
    Read { key: &'a [u8] },
    Write { key: &'a [u8], value: &'a [u8] },
    CompareAndSet { key: &'a [u8], expected: &'a [u8], value: &'a [u8] },
}

/// What an operator asks for, with the id of a server. When it is done, reply with no bytes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AdminRequest {
    TransferLeadership(u32),
    AddVoter(u32),
    AddLearner(u32),
    Remove(u32),
    Snapshot,
}

/// A check of the adapter's own, for [`Server::checks`].
#[derive(Clone, Debug, Default)]
pub struct Check {
    pub what: String,
    /// Why the run could not check it. `None` means that it was checked.
    pub missing_because: Option<String>,
    /// 0, [`MAY_EXPLAIN_FAILURE`], [`VOIDS_FAILURE`] or [`UNMET`].
    pub effect: i32,
}
pub const MAY_EXPLAIN_FAILURE: i32 = 1;
pub const VOIDS_FAILURE: i32 = 2;
pub const UNMET: i32 = 3;

impl Host {
    /// Answers an [`Operation`] that has not found its key, or not the expected value.
    pub fn reply_none(&self, request: u64) {
        let none = wavetank_system::Bytes { data: std::ptr::null(), size: 0 };
        (unsafe { &*self.0 }.reply)(self.0, request, none)
    }
}

// The functions of both traits. Wavetank calls only those that an adapter has written, so no default runs.
macro_rules! functions {
    ($($mutable:tt)?) => {
        /// Starts a server with what is on its disk, also after a crash.
        fn start(host: Host) -> Self;
        /// Reports the server's state after each event. It must not wait. If it shows a copy, update that
        /// before a message with the change is sent. A panic here, or in `entry`, makes the run UNKNOWN.
        fn state(&self) -> State;
        /// A client's command for the log. A read changes nothing, so it need not go into the log.
        fn request(&$($mutable)? self, _request: u64, _command: &[u8], _is_read: bool) {}
        /// Instead of `request`, for a store with a state machine of its own.
        fn operation(&$($mutable)? self, _request: u64, _operation: Operation) {}
        /// A message of [`Host::send`] or of [`Events`].
        fn receive(&$($mutable)? self, _from: u32, _message: &[u8]) {}
        /// The time of [`Host::wake_after`] or of a timer of [`Events`] has come.
        fn wake(&$($mutable)? self) {}
        /// A [`Host::sync_later`] has ended.
        fn synced(&$($mutable)? self, _token: u64, _failed: bool) {}
        /// With this function, scenarios change the members and transfer the leadership.
        fn admin_request(&$($mutable)? self, _request: u64, _what: AdminRequest) {}
        /// The term and the data of an entry. With this function, Wavetank compares the logs.
        fn entry(&self, _index: u64) -> (u64, Vec<u8>) { (0, Vec::new()) }
        /// The learners, as bits like [`State::voters`].
        fn learners(&self) -> u64 { 0 }
        /// Says in one line what this server has sent: a message, or data of a connection from a write on.
        fn describe(&self, _message: &[u8]) -> String { String::new() }
        /// After a run has stalled: why this server is in a deadlock, if it is.
        fn deadlock(&self) -> String { String::new() }
        /// A sum of [`DISK_ERRORS`] and [`DISK_DAMAGE`], if the Raft handles them.
        fn disk_faults() -> i32 { 0 }
        /// A sum of [`NO_OLD_IDS`], [`NO_TRANSFERS`], [`NO_LEADER_REMOVAL`] and [`NO_DEMOTION`].
        fn unsupported_admin_requests() -> i32 { 0 }
        /// A sum of promises, such as [`REPLACES_USELESS_LEADERS`], and of other traits.
        fn traits() -> i32 { 0 }
    };
}

/// A server without threads. It needs `receive`, `wake`, and `request` or `operation`.
///
/// It may use its [`Host`] only while Wavetank calls it, and not when it is dropped after a crash.
/// Any other use fails the run.
pub trait Server: Sized {
    functions!(mut);
    /// Called at the end of a run.
    fn checks() -> Vec<Check> {
        Vec::new()
    }
}

/// A server that starts threads, waits or sleeps (docs/threads.md). Each request and message gets a new
/// thread. A crash drops nothing.
///
/// `state`, `entry`, `learners`, `describe` and `deadlock` run while all threads are suspended. So they may
/// lock a mutex only if no thread holds it while it waits, wakes another thread, sends or reads the clock.
pub trait ThreadedServer: Sized + Send + Sync {
    functions!();
    /// A sum of [`SYNCS_COVER_ALL_NAMES`], [`NO_SWITCHES`] and [`NO_HOLD_UPS`].
    fn threads() -> i32 {
        0
    }
}
