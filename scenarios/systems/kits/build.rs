// Compiles the kit for C, which wavetank_system.rs wraps. It needs no crate, so cargo works offline.
use std::{env, process::Command};

fn main() {
    let folder = env::var("OUT_DIR").unwrap();
    let object = format!("{folder}/kit.o");
    let compiler = env::var("CC").unwrap_or_else(|_| "cc".to_string());
    let mut words = compiler.split_whitespace();
    let status = Command::new(words.next().unwrap_or("cc"))
        .args(words)
        .args(["-O2", "-g", "-fPIC", "-I.", "-DWT_KIT="])
        .args(["-include", "wavetank_system.h", "-include", "wavetank/kit.h"])
        .args(["-c", "-x", "c", "/dev/null", "-o", &object])
        .status();
    assert!(matches!(status, Ok(it) if it.success()), "{compiler} cannot compile wavetank/kit.h");
    // Cargo passes a static library on to the crates that depend on this one, but no object file.
    let status = Command::new("ar").args(["rcs", &format!("{folder}/libwavetank_c.a"), &object]).status();
    assert!(matches!(status, Ok(it) if it.success()), "ar cannot make a library of {object}");
    println!("cargo:rustc-link-search=native={folder}");
    println!("cargo:rustc-link-lib=static=wavetank_c");
    println!("cargo:rerun-if-env-changed=CC");
    for path in ["build.rs", "wavetank", "wavetank_system.h"] {
        println!("cargo:rerun-if-changed={path}");
    }
}
