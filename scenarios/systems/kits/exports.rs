//! The macro `export!`, and what its expansion needs. Only the simulator can make a value of a `Raw` type,
//! so safe code cannot misuse the functions here.

use crate::wavetank_system::{Bytes, ShownEntry};
use crate::{guard::Guard, AdminRequest, Check, Host, Operation};
use std::cell::RefCell;
use std::ffi::CString;
use std::os::raw::c_char;
use std::panic::{catch_unwind, AssertUnwindSafe};
use std::sync::Mutex;

/// Takes the `impl` of [`Server`](crate::Server) or [`ThreadedServer`](crate::ThreadedServer), and exports
/// exactly the functions that it has. Wavetank chooses its checks and faults by them.
#[macro_export]
macro_rules! export {
    (impl $trait:ident for $server:ty {
        $($(#[$attribute:meta])* fn $name:ident $arguments:tt $(-> $result:ty)? $body:block)*
    }) => {
        impl $crate::$trait for $server {
            $($(#[$attribute])* fn $name $arguments $(-> $result)? $body)*
        }
        const _: () = {
            type WavetankAdapter = $server;
            // In a block of their own, these names cannot hide the user's type.
            const _: () = {
                use $crate::{exports::*, $trait as Trait};
                type It = $crate::exports::$trait<WavetankAdapter>;
                $crate::export_function!($trait);
                $($crate::export_function!($name);)*
            };
        };
    };
}

#[doc(hidden)]
#[macro_export]
macro_rules! export_function {
    (fn $name:ident $arguments:tt $(-> $result:ty)? $body:block) => {
        #[no_mangle]
        extern "C" fn $name $arguments $(-> $result)? { or_abort(|| $body) }
    };
    (fn $name:ident = $function:ident) => {
        $crate::export_function!(fn $name() -> i32 { <WavetankAdapter as Trait>::$function() });
    };
    (Server) => { $crate::export_function!(fn wavetank_destroy(it: Box<It>) { drop(it) }); };
    (ThreadedServer) => { $crate::export_function!(fn wavetank_threads = threads); };
    (disk_faults) => { $crate::export_function!(fn wavetank_disk_faults = disk_faults); };
    (traits) => { $crate::export_function!(fn wavetank_traits = traits); };
    (unsupported_admin_requests) => {
        $crate::export_function!(fn wavetank_unsupported_orders = unsupported_admin_requests);
    };
    (start) => { $crate::export_function!(fn wavetank_create(host: RawHost) -> Box<It> { It::start(host) }); };
    (state) => { $crate::export_function!(fn wavetank_look(it: &It, state: &mut $crate::State) {
        *state = it.look(Trait::state)
    }); };
    (request) => { $crate::export_function!(fn wavetank_request(it: &It, id: u64, command: RawBytes, is_read: i32) {
        it.event(|server| Trait::request(server, id, command.get(), is_read != 0))
    }); };
    (operation) => { $crate::export_function!(fn wavetank_operation(it: &It, id: u64, operation: &RawOperation) {
        it.event(|server| Trait::operation(server, id, operation.get()))
    }); };
    (receive) => { $crate::export_function!(fn wavetank_receive(it: &It, from: u32, message: RawBytes) {
        it.event(|server| Trait::receive(server, from, message.get()))
    }); };
    (wake) => { $crate::export_function!(fn wavetank_wake(it: &It) { it.event(Trait::wake) }); };
    (synced) => {
        $crate::export_function!(fn wavetank_synced(it: &It, token: u64) {
            it.event(|server| Trait::synced(server, token, false))
        });
        $crate::export_function!(fn wavetank_sync_failed(it: &It, token: u64) {
            it.event(|server| Trait::synced(server, token, true))
        });
    };
    (admin_request) => { $crate::export_function!(fn wavetank_order(it: &It, id: u64, kind: i32, who: u32) {
        it.event(|server| Trait::admin_request(server, id, admin_request(kind, who)))
    }); };
    (entry) => { $crate::export_function!(fn wavetank_entry(it: &It, index: u64, entry: &mut RawEntry) {
        entry.set(it.look(|server| Trait::entry(server, index)))
    }); };
    (learners) => { $crate::export_function!(fn wavetank_learners(it: &It) -> u64 { it.look(Trait::learners) }); };
    (describe) => { $crate::export_function!(fn wavetank_describe(it: &It, sent: RawBytes, text: RawText, size: usize) {
        text.set(size, &it.look(|server| Trait::describe(server, sent.get())))
    }); };
    (deadlock) => { $crate::export_function!(fn wavetank_deadlock(it: &It, text: RawText, size: usize) {
        text.set(size, &it.look(Trait::deadlock))
    }); };
    (checks) => { $crate::export_function!(fn wavetank_checks(checks: &mut RawChecks) -> usize {
        checks.set(<WavetankAdapter as Trait>::checks())
    }); };
    // `threads` is always exported. For any other name, the compiler says that the trait lacks it.
    ($other:ident) => {};
}

/// A panic must not unwind into the simulator.
pub fn or_abort<T>(work: impl FnOnce() -> T) -> T {
    catch_unwind(AssertUnwindSafe(work)).unwrap_or_else(|_| std::process::abort())
}

pub struct Server<T>(Guard, RefCell<T>);

impl<T: crate::Server> Server<T> {
    pub fn start(RawHost(host): RawHost) -> Box<Self> {
        host.require_version();
        let guard = Guard::new(host);
        Box::new(Server(guard, RefCell::new(guard.allow(|| T::start(guard.copy)))))
    }
    pub fn event(&self, work: impl FnOnce(&mut T)) {
        self.0.allow(|| work(&mut self.1.borrow_mut()))
    }
    pub fn look<R>(&self, work: impl FnOnce(&T) -> R) -> R {
        self.0.allow(|| work(&self.1.borrow()))
    }
}

/// Its host needs no guard: a crash ends its threads and resets its globals.
pub struct ThreadedServer<T>(T);

impl<T: crate::ThreadedServer> ThreadedServer<T> {
    pub fn start(RawHost(host): RawHost) -> Box<Self> {
        host.require_version();
        Box::new(ThreadedServer(T::start(host)))
    }
    pub fn event(&self, work: impl FnOnce(&T)) {
        work(&self.0)
    }
    pub fn look<R>(&self, work: impl FnOnce(&T) -> R) -> R {
        work(&self.0)
    }
}

pub fn admin_request(kind: i32, who: u32) -> AdminRequest {
    match kind {
        crate::wavetank_system::TRANSFER => AdminRequest::TransferLeadership(who),
        crate::wavetank_system::ADD => AdminRequest::AddVoter(who),
        crate::wavetank_system::ADD_LEARNER => AdminRequest::AddLearner(who),
        crate::wavetank_system::REMOVE => AdminRequest::Remove(who),
        crate::wavetank_system::SNAPSHOT => AdminRequest::Snapshot,
        _ => panic!("this kit does not know the admin request {kind}"),
    }
}

#[repr(transparent)]
pub struct RawHost(Host);

#[repr(transparent)]
pub struct RawBytes(Bytes);

impl RawBytes {
    pub fn get(&self) -> &[u8] {
        self.0.get()
    }
}

#[repr(C)]
pub struct RawOperation(i32, [RawBytes; 3]);

impl RawOperation {
    pub fn get(&self) -> Operation<'_> {
        let [key, value, expected] = [0, 1, 2].map(|field| self.1[field].get());
        match self.0 {
            1 => Operation::Read { key },
            2 => Operation::Write { key, value },
            3 => Operation::CompareAndSet { key, expected, value },
            kind => panic!("this kit does not know the operation {kind}"),
        }
    }
}

#[repr(transparent)]
pub struct RawEntry(ShownEntry);

impl RawEntry {
    /// The data is kept until the next entry is shown.
    pub fn set(&mut self, (term, data): (u64, Vec<u8>)) {
        static KEPT: Mutex<Vec<u8>> = Mutex::new(Vec::new());
        self.0 = ShownEntry { term, data: Bytes::of(&data) };
        *KEPT.lock().unwrap() = data;
    }
}

#[repr(transparent)]
pub struct RawText(*mut c_char);

impl RawText {
    /// The buffer is full of zeros, and the last one stays.
    pub fn set(self, size: usize, text: &str) {
        let fits = (0..size).rfind(|end| text.is_char_boundary(*end)).unwrap_or(0);
        unsafe { self.0.copy_from(text.as_ptr().cast(), fits) }
    }
}

#[repr(C)]
struct RawCheck(*const c_char, *const c_char, i32);

#[repr(transparent)]
pub struct RawChecks(*const RawCheck);

impl RawChecks {
    /// They are never freed. Wavetank asks once in a run.
    pub fn set(&mut self, checks: Vec<Check>) -> usize {
        let for_c = |text: String| CString::new(text.replace('\0', " ")).unwrap().into_raw() as *const c_char;
        let raw = |it: Check| RawCheck(for_c(it.what), it.missing_because.map_or(std::ptr::null(), for_c), it.effect);
        let checks = checks.into_iter().map(raw).collect::<Vec<_>>().leak();
        self.0 = checks.as_ptr();
        checks.len()
    }
}
