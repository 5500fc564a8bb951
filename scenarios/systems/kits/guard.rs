//! Makes a `Host` safe for a server without threads. Such servers share their globals, so safe code could
//! keep a host beyond a crash, or pass it to a real thread. The server therefore gets a copy of its host
//! that is never freed, and whose functions end the run unless that server is being called on this thread.

use crate::wavetank_system::{Bytes, Functions, Host};
use std::{cell::Cell, os::raw::c_char};

type Me = *const Functions;
type Name = *const c_char;

#[derive(Clone, Copy)]
pub struct Guard {
    pub copy: Host,
    real: Host,
}

thread_local!(static CALLED: Cell<Option<Guard>> = const { Cell::new(None) });

fn real_host(copy: Me) -> Me {
    match CALLED.with(Cell::get) {
        Some(guard) if guard.copy.0 == copy => guard.real.0,
        _ => {
            eprintln!(
                "the kit of Wavetank: a Host is used after a crash, by another server, or by a thread of a Server"
            );
            std::process::abort()
        }
    }
}

macro_rules! guarded {
    ($functions:ident: $($name:ident($($argument:ident: $type:ty),*) $(-> $result:ty)?;)*) => {$(
        extern "C" fn $name(copy: Me, $($argument: $type),*) $(-> $result)? {
            let real = real_host(copy);
            (unsafe { &*real }.$name)(real, $($argument),*)
        }
        $functions.$name = $name;
    )*};
}

impl Guard {
    pub fn new(real: Host) -> Guard {
        let mut functions = unsafe { *real.0 };
        guarded! { functions:
            now() -> i64; elapsed() -> i64; random() -> u64; wake_at(when: i64); send(to: u32, message: Bytes);
            write(file: Name, offset: u64, data: Bytes) -> i32; truncate(file: Name, size: u64) -> i32;
            read(file: Name, offset: u64, to: *mut u8, size: usize) -> usize; sync() -> i32; sync_later(token: u64);
            apply(index: u64, command: Bytes) -> Bytes; save() -> Bytes; load(index: u64, saved: Bytes);
            reply(request: u64, data: Bytes); refuse(request: u64, leader: u32); log(line: Name); stop();
            rename(from: Name, to: Name) -> i32; remove(file: Name) -> i32; file_size(file: Name) -> i64;
            list_files(names: &mut Bytes) -> i32;
        }
        Guard { copy: Host(Box::into_raw(Box::new(functions))), real }
    }

    /// The copy works meanwhile.
    pub fn allow<T>(self, work: impl FnOnce() -> T) -> T {
        CALLED.with(|called| called.set(Some(self)));
        let result = work();
        CALLED.with(|called| called.set(None));
        result
    }
}
