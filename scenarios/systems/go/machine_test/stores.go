package main

import (
	"bytes"
	"math/rand"
	"os"
	"runtime/debug"
	"syscall"
	"time"
	"wavetank"

	"golang.org/x/sys/unix"
)

func mapped(file *os.File, offset int64, size int) []byte {
	return get(syscall.Mmap(int(file.Fd()), offset, size, syscall.PROT_READ, syscall.MAP_SHARED))
}

func faults(access func()) (hasFaulted bool) {
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() { hasFaulted = recover() != nil }()
	access()
	return false
}

// Two mappings show each change of a file. Server 2 crashes after 1 s, and then finds what it has synced.
func testMapping(*wavetank.Host) {
	const page, block = 4096, 64 << 10 // of Linux and of the simulation
	file := get(os.OpenFile("mapped", os.O_RDWR|os.O_CREATE, 0o644))
	whole, rest := mapped(file, 0, 1<<30), mapped(file, page, 1<<20)
	model, _ := os.ReadFile("model")
	for i := 0; i < 100; i++ {
		expect(bytes.Equal(get(os.ReadFile("mapped")), model), "the file differs after", i, "changes")
		expect(bytes.Equal(whole[:len(model)], model), "the mapping differs after", i, "changes")
		expect(len(model) < page || bytes.Equal(rest[:len(model)-page], model[page:]), "the second mapping differs")
		place, data := (1+rand.Intn(3))*block+rand.Intn(20)-10, append(make([]byte, rand.Intn(9)), byte(rand.Intn(3)))
		if end := place + len(data); rand.Intn(3) == 0 {
			must(file.Truncate(int64(place)))
			model = append(model, make([]byte, place)...)[:place]
		} else if get(file.WriteAt(data, int64(place))); end > len(model) {
			model = append(append(model, make([]byte, place)...)[:place], data...)
		} else {
			copy(model[place:], data)
		}
	}
	must(file.Sync())
	writeAndSync("model", model)
	writer := get(os.OpenFile("mapped", os.O_WRONLY, 0))
	_, err := syscall.Mmap(int(writer.Fd()), 0, 1, syscall.PROT_READ, syscall.MAP_SHARED)
	expectError(err, syscall.EACCES)
	expect(get(file.Seek(0, unix.SEEK_HOLE)) == int64(len(model)) && get(file.Seek(1, unix.SEEK_DATA)) == 1, "it has a hole")
	must(file.Close())
	must(syscall.Munmap(rest))
	must(syscall.Madvise(whole, syscall.MADV_DONTNEED))
	expect(bytes.Equal(whole[:len(model)], model), "the mapping has ended with its file")
	expect(faults(func() { whole[0] = 1 }), "the mapping can be written")
	expect(faults(func() { model[0] = whole[len(model)+page] }), "the mapping goes on behind the file")
	time.Sleep(2 * time.Second)
}

// The lock of an open file excludes the other descriptors of its server, until it is closed.
func testFileLocks(*wavetank.Host) {
	lock := func(file *os.File, command int, kind int16) error {
		return syscall.FcntlFlock(file.Fd(), command, &syscall.Flock_t{Type: kind})
	}
	first, second, third := get(os.Create("locked")), get(os.Create("locked")), get(os.Create("locked"))
	must(lock(first, unix.F_OFD_SETLK, syscall.F_RDLCK))
	must(lock(second, unix.F_OFD_SETLK, syscall.F_RDLCK))
	expectError(lock(first, unix.F_OFD_SETLK, syscall.F_WRLCK), syscall.EAGAIN)
	must(syscall.Flock(int(third.Fd()), syscall.LOCK_EX))
	begin := time.Now()
	time.AfterFunc(time.Second, func() { must(lock(first, unix.F_OFD_SETLK, syscall.F_UNLCK)) })
	time.AfterFunc(2*time.Second, func() { must(second.Close()) })
	must(lock(third, unix.F_OFD_SETLKW, syscall.F_WRLCK))
	expect(time.Since(begin) >= 2*time.Second, "the lock has not waited for both readers")
	expectError(lock(first, unix.F_OFD_SETLK, syscall.F_RDLCK), syscall.EAGAIN)
	expectError(syscall.Flock(int(first.Fd()), syscall.LOCK_SH|syscall.LOCK_NB), syscall.EWOULDBLOCK)
}

// Server 2 crashes after 1 s. Its reserved file keeps its size, and needs no memory.
func testHoles(*wavetank.Host) {
	const size = 1 << 40
	file, err := os.OpenFile("reserved", os.O_RDWR|os.O_CREATE|os.O_EXCL, 0o644)
	if err == nil {
		must(syscall.Fallocate(int(file.Fd()), 0, 0, size))
		get(file.WriteAt([]byte("middle"), size/2))
		must(file.Sync())
	}
	file = get(os.Open("reserved"))
	found := make([]byte, 8)
	get(file.ReadAt(found, size/2-1))
	expect(get(file.Stat()).Size() == size && string(found) == "\x00middle\x00", found)
	var usage syscall.Rusage
	must(syscall.Getrusage(syscall.RUSAGE_SELF, &usage))
	expect(usage.Maxrss<<10 < 1<<29, "the hole needs memory")
	time.Sleep(2 * time.Second)
}

// Server 2 crashes after 1 s, and then finds what it has written to a mapping and synced.
func testWrittenMapping(*wavetank.Host) {
	if before, err := os.ReadFile("mapped"); err == nil {
		expect(string(before) == "new", "the file has", before)
	}
	writeAndSync("mapped", []byte("old"))
	memory := mapped(get(os.OpenFile("mapped", os.O_RDWR, 0)), 0, 3)
	must(unix.Mprotect(memory, unix.PROT_READ|unix.PROT_WRITE))
	copy(memory, "new")
	must(unix.Msync(memory, unix.MS_SYNC))
	time.Sleep(2 * time.Second)
}

var oldMapping []byte //wavetank:shared

// Server 2 crashes after 1 s. It then unmaps what it had mapped before, as a finalizer would.
func testOldMapping(host *wavetank.Host) {
	if host.ID == 2 {
		writeAndSync("mapped", []byte("data"))
		memory := mapped(get(os.Open("mapped")), 0, 1<<30)
		if promised.lives++; promised.lives > 1 {
			must(syscall.Munmap(oldMapping))
		}
		oldMapping = memory
		expect(string(memory[:4]) == "data")
	}
	time.Sleep(2 * time.Second)
}
