// The kit for Rust: wavetank_system.h, and the kit for C (wavetank/kit/*.h), which build.rs compiles.
// Those headers describe what each function does. If the disk fails or is damaged, the server ends:
// what it does after that has no effect.
//
// The crate `wavetank` (lib.rs) publishes the safe part of this file.

use std::ffi::{c_void, CString};
use std::os::raw::c_char;

// For wavetank_order, wavetank_unsupported_orders, wavetank_disk_faults and wavetank_traits.
pub const TRANSFER: i32 = 1;
pub const ADD: i32 = 2;
pub const REMOVE: i32 = 3;
pub const SNAPSHOT: i32 = 4;
pub const ADD_LEARNER: i32 = 5;
pub const NO_OLD_IDS: i32 = 1;
pub const NO_TRANSFERS: i32 = 2;
pub const NO_LEADER_REMOVAL: i32 = 4;
pub const NO_DEMOTION: i32 = 8;
pub const DISK_ERRORS: i32 = 1;
pub const DISK_DAMAGE: i32 = 2;
pub const SHOWS_ONLY_APPLIED: i32 = 1;
pub const REPLACES_USELESS_LEADERS: i32 = 8;
pub const COMPLETES_ORDERS: i32 = 16;
pub const STOPS_ON_PURPOSE: i32 = 128;

const FAILED: i64 = -1;
const STOP_ON_ERROR: i32 = 0;

#[repr(C)]
#[derive(Clone, Copy)]
pub struct Bytes {
    pub(crate) data: *const u8,
    pub(crate) size: usize,
}

impl Bytes {
    pub fn of(bytes: &[u8]) -> Bytes {
        Bytes { data: bytes.as_ptr(), size: bytes.len() }
    }
    // Valid until the called function returns, or until the next call if the host returned it.
    pub fn get<'a>(&self) -> &'a [u8] {
        if self.size == 0 {
            return &[];
        }
        unsafe { std::slice::from_raw_parts(self.data, self.size) }
    }
}

// For wavetank_entry.
#[repr(C)]
pub struct ShownEntry {
    pub term: u64,
    pub data: Bytes,
}

// The number of the request that brought this command.
pub fn request_of(command: &[u8]) -> u64 {
    u64::from_le_bytes(command[..8].try_into().unwrap())
}

// ---- The host ----

type Me = *const Functions;
type Name = *const c_char;

#[repr(C)]
#[derive(Clone, Copy)]
pub struct Functions {
    pub(crate) version: u32,
    pub(crate) id: u32,
    pub(crate) servers: u32,
    pub(crate) heartbeat_interval: i64,
    pub(crate) election_timeout_min: i64,
    pub(crate) election_timeout_max: i64,
    pub(crate) snapshot_entries: u64,
    pub(crate) now: extern "C" fn(Me) -> i64,
    pub(crate) elapsed: extern "C" fn(Me) -> i64,
    pub(crate) random: extern "C" fn(Me) -> u64,
    pub(crate) wake_at: extern "C" fn(Me, i64),
    pub(crate) send: extern "C" fn(Me, u32, Bytes),
    pub(crate) write: extern "C" fn(Me, Name, u64, Bytes) -> i32,
    pub(crate) truncate: extern "C" fn(Me, Name, u64) -> i32,
    pub(crate) read: extern "C" fn(Me, Name, u64, *mut u8, usize) -> usize,
    pub(crate) sync: extern "C" fn(Me) -> i32,
    pub(crate) sync_later: extern "C" fn(Me, u64),
    pub(crate) apply: extern "C" fn(Me, u64, Bytes) -> Bytes,
    pub(crate) save: extern "C" fn(Me) -> Bytes,
    pub(crate) load: extern "C" fn(Me, u64, Bytes),
    pub(crate) reply: extern "C" fn(Me, u64, Bytes),
    pub(crate) refuse: extern "C" fn(Me, u64, u32),
    pub(crate) log: extern "C" fn(Me, Name),
    pub(crate) stop: extern "C" fn(Me),
    pub(crate) rename: extern "C" fn(Me, Name, Name) -> i32,
    pub(crate) remove: extern "C" fn(Me, Name) -> i32,
    pub(crate) file_size: extern "C" fn(Me, Name) -> i64,
    pub(crate) list_files: extern "C" fn(Me, &mut Bytes) -> i32,
    pub(crate) run_random: u64,
}

// As in C, a text ends at its first zero byte.
fn for_c(text: &str) -> CString {
    CString::new(text.split('\0').next().unwrap()).unwrap()
}

#[repr(transparent)]
#[derive(Clone, Copy)]
pub struct Host(pub(crate) Me);

// Under Wavetank, only one thread runs at a time.
unsafe impl Send for Host {}
unsafe impl Sync for Host {}

impl Host {
    fn get(&self) -> &Functions {
        unsafe { &*self.0 }
    }
    pub fn version(&self) -> u32 {
        self.get().version
    }
    pub(crate) fn require_version(&self) {
        unsafe { wt_require_version(*self) }
    }
    pub fn id(&self) -> u32 {
        self.get().id
    }
    pub fn servers(&self) -> u32 {
        self.get().servers
    }
    pub fn heartbeat_interval(&self) -> i64 {
        self.get().heartbeat_interval
    }
    pub fn election_timeout(&self) -> (i64, i64) {
        (self.get().election_timeout_min, self.get().election_timeout_max)
    }
    pub fn random_election_timeout(&self) -> i64 {
        unsafe { wt_election_timeout(*self) }
    }
    pub fn snapshot_entries(&self) -> u64 {
        self.get().snapshot_entries
    }
    pub fn now(&self) -> i64 {
        (self.get().now)(self.0)
    }
    pub fn random(&self) -> u64 {
        (self.get().random)(self.0)
    }
    // The same number for all servers and starts of a run.
    pub fn run_random(&self) -> u64 {
        self.get().run_random
    }
    // Only for a server without Events.
    pub fn wake_after(&self, time: i64) {
        (self.get().wake_at)(self.0, self.now().saturating_add(time))
    }
    pub fn send(&self, to: u32, message: &[u8]) {
        (self.get().send)(self.0, to, Bytes::of(message))
    }
    pub fn log(&self, line: &str) {
        (self.get().log)(self.0, for_c(line).as_ptr())
    }
    pub fn stop(&self) {
        (self.get().stop)(self.0)
    }

    // Nothing if the file does not exist, or the disk has failed.
    fn check(&self, result: impl Into<i64>) -> Option<u64> {
        let result = result.into();
        if result == FAILED {
            self.stop()
        }
        result.try_into().ok()
    }
    pub fn write(&self, file: &str, offset: u64, data: &[u8]) {
        self.check((self.get().write)(self.0, for_c(file).as_ptr(), offset, Bytes::of(data)));
    }
    pub fn truncate(&self, file: &str, size: u64) {
        self.check((self.get().truncate)(self.0, for_c(file).as_ptr(), size));
    }
    // The bytes that are there, at most `size`.
    pub fn read(&self, file: &str, offset: u64, size: usize) -> Vec<u8> {
        let mut data = vec![0; size];
        let got = (self.get().read)(self.0, for_c(file).as_ptr(), offset, data.as_mut_ptr(), size);
        data.truncate(self.check(got as i64).unwrap_or(0) as usize);
        data
    }
    // These two return false if the file does not exist.
    pub fn rename(&self, from: &str, to: &str) -> bool {
        self.check((self.get().rename)(self.0, for_c(from).as_ptr(), for_c(to).as_ptr())).is_some()
    }
    pub fn remove(&self, file: &str) -> bool {
        self.check((self.get().remove)(self.0, for_c(file).as_ptr())).is_some()
    }
    pub fn file_size(&self, file: &str) -> Option<u64> {
        self.check((self.get().file_size)(self.0, for_c(file).as_ptr()))
    }
    pub fn list_files(&self) -> Vec<String> {
        let mut names = Bytes::of(&[]);
        self.check((self.get().list_files)(self.0, &mut names));
        String::from_utf8_lossy(names.get()).split_terminator('\0').map(String::from).collect()
    }
    pub fn sync(&self) {
        self.check((self.get().sync)(self.0));
    }
    pub fn sync_later(&self, token: u64) {
        (self.get().sync_later)(self.0, token)
    }

    pub fn apply(&self, index: u64, command: &[u8]) -> Vec<u8> {
        (self.get().apply)(self.0, index, Bytes::of(command)).get().to_vec()
    }
    pub fn save(&self) -> Vec<u8> {
        (self.get().save)(self.0).get().to_vec()
    }
    pub fn load(&self, index: u64, saved: &[u8]) {
        (self.get().load)(self.0, index, Bytes::of(saved))
    }
    pub fn reply(&self, request: u64, reply: &[u8]) {
        (self.get().reply)(self.0, request, Bytes::of(reply))
    }
    pub fn refuse(&self, request: u64, leader: u32) {
        (self.get().refuse)(self.0, request, leader)
    }
}

// ---- The kit for C. Of a journal and a store, only the public fields are declared. ----

#[repr(C)]
struct RawEvent {
    kind: i32,
    peer: u32,
    call: u64,
    data: Bytes,
}

#[repr(C)]
pub struct RawJournal {
    failed: i32,
    token: u64,
}

// wt_stored_entry and wt_stored_snapshot.
#[repr(C)]
struct RawStored(u64, u64, Bytes);

#[repr(C)]
struct RawStore {
    term: u64,
    vote: u32,
    first: u64,
    last: u64,
    snapshot: RawStored,
    journal: *mut RawJournal,
}

extern "C" {
    fn wt_require_version(host: Host);
    fn wt_election_timeout(host: Host) -> i64;
    fn wt_timers_open(host: Host) -> *mut c_void;
    fn wt_timers_close(timers: *mut c_void);
    fn wt_timer_set(timers: *mut c_void, name: u64, delay: i64);
    fn wt_timer_cancel(timers: *mut c_void, name: u64);
    fn wt_timer_due(timers: *mut c_void, name: &mut u64) -> i32;

    fn wt_calls_open(timers: *mut c_void) -> *mut c_void;
    fn wt_calls_close(calls: *mut c_void);
    fn wt_calls_repeat_late(calls: *mut c_void, one_in: u32);
    fn wt_call(calls: *mut c_void, to: u32, request: Bytes, timeout: i64) -> u64;
    fn wt_answer(calls: *mut c_void, request: u64, reply: Bytes);
    fn wt_calls_receive(calls: *mut c_void, from: u32, message: Bytes) -> i32;
    fn wt_calls_unwrap(message: &mut Bytes) -> i32;
    fn wt_calls_next(calls: *mut c_void, event: &mut RawEvent) -> i32;

    fn wt_journal_open(host: Host, file: Name, on_error: i32) -> *mut RawJournal;
    fn wt_journal_close(journal: *mut RawJournal);
    fn wt_journal_read(journal: *mut RawJournal, record: &mut Bytes) -> i32;
    fn wt_journal_append(journal: *mut RawJournal, record: Bytes);
    fn wt_journal_clear(journal: *mut RawJournal);
    fn wt_journal_sync(journal: *mut RawJournal) -> i32;
    fn wt_journal_sync_later(journal: *mut RawJournal) -> u64;
    fn wt_journal_synced(journal: *mut RawJournal, failed: i32) -> u64;

    fn wt_store_open(host: Host, file: Name, on_error: i32) -> *mut RawStore;
    fn wt_store_close(store: *mut RawStore);
    fn wt_store_entry(store: *const RawStore, index: u64) -> RawStored;
    fn wt_store_term_at(store: *const RawStore, index: u64) -> u64;
    fn wt_store_vote(store: *mut RawStore, term: u64, vote: u32);
    fn wt_store_append(store: *mut RawStore, term: u64, kind: u64, data: Bytes);
    fn wt_store_truncate(store: *mut RawStore, index: u64);
    fn wt_store_snapshot(store: *mut RawStore, index: u64, term: u64, data: Bytes);
    fn wt_store_compact(store: *mut RawStore, index: u64);
    fn wt_store_commit(store: *const RawStore) -> u64;
    fn wt_store_set_commit(store: *mut RawStore, index: u64);
    fn wt_store_reset(store: *mut RawStore, index: u64);
}

// ---- Timers and calls (timers.h, calls.h) ----

// What a message is, with your own bytes of it.
pub enum Sent {
    Plain(Vec<u8>),
    Request(Vec<u8>),
    Reply(Vec<u8>),
    Connect,
}

impl Sent {
    pub fn of(message: &[u8]) -> Sent {
        let mut message = Bytes::of(message);
        let kind = unsafe { wt_calls_unwrap(&mut message) };
        let data = message.get().to_vec();
        match kind {
            0 => Sent::Plain(data),
            1 => Sent::Request(data),
            2 => Sent::Reply(data),
            _ => Sent::Connect,
        }
    }
}

pub enum Call {
    // Pass `call` to Events::answer, now or later.
    Request { from: u32, call: u64, data: Vec<u8> },
    // `call` is what Events::call has returned.
    Reply { from: u32, call: u64, data: Vec<u8> },
    Failed { to: u32, call: u64 },
}

pub struct Events {
    timers: *mut c_void,
    calls: *mut c_void,
}

unsafe impl Send for Events {}

impl Events {
    pub fn new(host: Host) -> Events {
        let timers = unsafe { wt_timers_open(host) };
        Events { timers, calls: unsafe { wt_calls_open(timers) } }
    }
    pub fn set_timer(&mut self, name: u64, delay: i64) {
        unsafe { wt_timer_set(self.timers, name, delay) }
    }
    pub fn cancel_timer(&mut self, name: u64) {
        unsafe { wt_timer_cancel(self.timers, name) }
    }
    // In wavetank_wake, until there is none.
    pub fn due_timer(&mut self) -> Option<u64> {
        let mut name = 0;
        (unsafe { wt_timer_due(self.timers, &mut name) } != 0).then_some(name)
    }
    // From now on, this server gets one request in `one_in` a second time, late.
    pub fn repeat_late(&mut self, one_in: u32) {
        unsafe { wt_calls_repeat_late(self.calls, one_in) }
    }
    pub fn call(&mut self, to: u32, request: &[u8], timeout: i64) -> u64 {
        unsafe { wt_call(self.calls, to, Bytes::of(request), timeout) }
    }
    pub fn answer(&mut self, call: u64, reply: &[u8]) {
        unsafe { wt_answer(self.calls, call, Bytes::of(reply)) }
    }
    // In wavetank_receive. Returns false if the message is one of Host::send.
    pub fn receive(&mut self, from: u32, message: &[u8]) -> bool {
        unsafe { wt_calls_receive(self.calls, from, Bytes::of(message)) != 0 }
    }
    // After `receive` and in wavetank_wake, until there is none.
    pub fn next_call(&mut self) -> Option<Call> {
        let mut event = RawEvent { kind: 0, peer: 0, call: 0, data: Bytes::of(&[]) };
        if unsafe { wt_calls_next(self.calls, &mut event) } == 0 {
            return None;
        }
        let (from, call, data) = (event.peer, event.call, event.data.get().to_vec());
        Some(match event.kind {
            1 => Call::Request { from, call, data },
            2 => Call::Reply { from, call, data },
            _ => Call::Failed { to: from, call },
        })
    }
}

impl Drop for Events {
    fn drop(&mut self) {
        unsafe {
            wt_calls_close(self.calls);
            wt_timers_close(self.timers)
        }
    }
}

// ---- Journal and store (journal.h, store.h) ----

// The syncs of a Journal or a Store, which both dereference to this. It has no size, so that
// `mem::swap` cannot move the pointer out of its owner.
pub struct Syncs<Pointer: ?Sized = [*mut RawJournal]>(Pointer);
type OwnedSyncs = Syncs<[*mut RawJournal; 1]>;

unsafe impl<Pointer: ?Sized> Send for Syncs<Pointer> {}

impl Syncs {
    pub fn sync(&mut self) {
        unsafe { wt_journal_sync(self.0[0]) };
    }
    // Returns a ticket. The host then calls wavetank_synced or wavetank_sync_failed with the token,
    // which is 0 at first.
    pub fn sync_later(&mut self) -> u64 {
        unsafe { wt_journal_sync_later(self.0[0]) }
    }
    pub fn set_token(&mut self, token: u64) {
        unsafe { (*self.0[0]).token = token }
    }
    // Call it there. Returns the highest ticket that is done.
    pub fn synced(&mut self, failed: bool) -> u64 {
        unsafe { wt_journal_synced(self.0[0], failed.into()) }
    }
}

macro_rules! with_syncs {
    ($owner:ty) => {
        impl std::ops::Deref for $owner {
            type Target = Syncs;
            fn deref(&self) -> &Syncs {
                &self.syncs
            }
        }
        impl std::ops::DerefMut for $owner {
            fn deref_mut(&mut self) -> &mut Syncs {
                &mut self.syncs
            }
        }
    };
}

pub struct Journal {
    syncs: OwnedSyncs,
}

with_syncs!(Journal);

impl Journal {
    // Also returns the records that are in the file.
    pub fn open(host: Host, file: &str) -> (Journal, Vec<Vec<u8>>) {
        let raw = unsafe { wt_journal_open(host, for_c(file).as_ptr(), STOP_ON_ERROR) };
        let (mut records, mut record) = (Vec::new(), Bytes::of(&[]));
        while unsafe { wt_journal_read(raw, &mut record) } != 0 {
            records.push(record.get().to_vec());
        }
        (Journal { syncs: Syncs([raw]) }, records)
    }
    pub fn append(&mut self, record: &[u8]) {
        unsafe { wt_journal_append(self.syncs.0[0], Bytes::of(record)) }
    }
    pub fn clear(&mut self) {
        unsafe { wt_journal_clear(self.syncs.0[0]) }
    }
}

impl Drop for Journal {
    fn drop(&mut self) {
        unsafe { wt_journal_close(self.syncs.0[0]) }
    }
}

pub struct Entry<'a> {
    pub term: u64,
    pub kind: u64,
    pub data: &'a [u8],
}

pub struct Snapshot<'a> {
    pub index: u64,
    pub term: u64,
    pub data: &'a [u8],
}

pub struct Store {
    raw: *mut RawStore,
    syncs: OwnedSyncs,
}

unsafe impl Send for Store {}
with_syncs!(Store);

impl Store {
    pub fn open(host: Host, file: &str) -> Store {
        let raw = unsafe { wt_store_open(host, for_c(file).as_ptr(), STOP_ON_ERROR) };
        Store { raw, syncs: Syncs([unsafe { (*raw).journal }]) }
    }
    fn get(&self) -> &RawStore {
        unsafe { &*self.raw }
    }
    pub fn term(&self) -> u64 {
        self.get().term
    }
    pub fn vote(&self) -> u32 {
        self.get().vote
    }
    pub fn first(&self) -> u64 {
        self.get().first
    }
    pub fn last(&self) -> u64 {
        self.get().last
    }
    pub fn entry(&self, index: u64) -> Entry<'_> {
        let RawStored(term, kind, data) = unsafe { wt_store_entry(self.raw, index) };
        Entry { term, kind, data: data.get() }
    }
    pub fn term_at(&self, index: u64) -> u64 {
        unsafe { wt_store_term_at(self.raw, index) }
    }
    pub fn snapshot(&self) -> Option<Snapshot<'_>> {
        let RawStored(index, term, data) = self.get().snapshot;
        (index != 0).then(|| Snapshot { index, term, data: data.get() })
    }
    pub fn commit(&self) -> u64 {
        unsafe { wt_store_commit(self.raw) }
    }
    pub fn set_commit(&mut self, index: u64) {
        unsafe { wt_store_set_commit(self.raw, index) }
    }
    pub fn set_vote(&mut self, term: u64, vote: u32) {
        unsafe { wt_store_vote(self.raw, term, vote) }
    }
    pub fn append(&mut self, term: u64, kind: u64, data: &[u8]) {
        unsafe { wt_store_append(self.raw, term, kind, Bytes::of(data)) }
    }
    pub fn truncate(&mut self, index: u64) {
        unsafe { wt_store_truncate(self.raw, index) }
    }
    pub fn set_snapshot(&mut self, it: Snapshot) {
        unsafe { wt_store_snapshot(self.raw, it.index, it.term, Bytes::of(it.data)) }
    }
    pub fn compact(&mut self, index: u64) {
        unsafe { wt_store_compact(self.raw, index) }
    }
    pub fn reset(&mut self, index: u64) {
        unsafe { wt_store_reset(self.raw, index) }
    }
}

impl Drop for Store {
    fn drop(&mut self) {
        unsafe { wt_store_close(self.raw) }
    }
}
