package main

import (
	"bytes"
	"fmt"
	"io"
	"math/rand"
	"os"
	"path/filepath"
	"sort"
	"strconv"
	"strings"
	"syscall"
	"time"
	_ "unsafe" // for go:linkname
	"wavetank"
)

const sequences, callsOfSequence = 20, 400

var realResults [sequences][]string

// Runs before any server, so on the machine's disk.
//
//go:linkname virtualCall syscall.virtualCall
var virtualCall func(number uintptr, args [6]uintptr, low, high uintptr) (result int, isDone bool)

// Without its hook, the kit lets the calls reach the real machine.
func recordRealFiles() {
	hook := virtualCall
	virtualCall = nil
	defer func() { virtualCall = hook }()
	for seed := range realResults {
		folder := get(os.MkdirTemp("", "real"))
		realResults[seed] = results(folder, int64(seed))
		must(os.RemoveAll(folder))
	}
}

func testFiles(host *wavetank.Host) {
	for seed := 0; seed < sequences && host.ID == 1; seed++ {
		folder := get(os.MkdirTemp("", "simulated"))
		for i, got := range results(folder, int64(seed)) {
			expect(got == realResults[seed][i], "call", i, "of sequence", seed, "gives", got, "instead of", realResults[seed][i])
		}
		must(os.RemoveAll(folder))
	}
}

// The results of random calls, and then all that the folder holds.
func results(folder string, seed int64) (all []string) {
	random := rand.New(rand.NewSource(seed))
	files := make([]*os.File, 4)
	for i := 0; i < callsOfSequence; i++ {
		var result string
		if random.Intn(2) == 0 {
			result = callForPath(folder, random, &files[random.Intn(len(files))])
		} else {
			result = callForFile(files[random.Intn(len(files))], files[random.Intn(len(files))], random)
		}
		all = append(all, strings.ReplaceAll(result, folder, ""))
	}
	return append(all, contentOf(folder))
}

func contentOf(folder string) (content string) {
	must(filepath.Walk(folder, func(path string, info os.FileInfo, err error) error {
		data, _ := os.ReadFile(path)
		content += fmt.Sprintf("%s %v %q\n", path[len(folder):], info.IsDir(), data)
		return err
	}))
	return content
}

func wordsOf(info os.FileInfo, err error) string {
	if err != nil || info.IsDir() {
		return fmt.Sprint("no file: ", err)
	}
	return fmt.Sprint(info.Name(), info.Size())
}

func someBytes(random *rand.Rand) []byte {
	return bytes.Repeat([]byte{byte('a' + random.Intn(26))}, random.Intn(20))
}

func callForPath(folder string, random *rand.Rand, file **os.File) string {
	somePath := func() string {
		names := []string{"a", "b", "c", "a", "b", "c", "a/a", "a/b", "b/a", "a/a/a", "a/../b", "./c"}
		return folder + "/" + names[random.Intn(len(names))]
	}
	path := somePath()
	switch random.Intn(13) {
	case 0:
		return fmt.Sprint("Mkdir ", os.Mkdir(path, 0o755))
	case 1:
		return fmt.Sprint("MkdirAll ", os.MkdirAll(path, 0o755))
	case 2:
		return fmt.Sprint("Remove ", os.Remove(path))
	case 3:
		return fmt.Sprint("RemoveAll ", os.RemoveAll(path))
	case 4:
		return fmt.Sprint("Rename ", os.Rename(path, somePath()))
	case 5:
		return fmt.Sprint("WriteFile ", os.WriteFile(path, someBytes(random), 0o644))
	case 6:
		return fmt.Sprint(os.ReadFile(path))
	case 7:
		return wordsOf(os.Stat(path + []string{"", "/"}[random.Intn(2)]))
	case 8:
		return fmt.Sprint("Truncate ", os.Truncate(path, random.Int63n(30)-1))
	case 9:
		return contentOf(folder)
	}
	flags := random.Intn(3)
	for _, flag := range []int{os.O_CREATE, os.O_CREATE, os.O_EXCL, os.O_APPEND, os.O_TRUNC} {
		if random.Intn(3) == 0 {
			flags |= flag
		}
	}
	opened, err := os.OpenFile(path, flags, 0o644)
	if err == nil {
		(*file).Close()
		*file = opened
	}
	return fmt.Sprint("OpenFile ", flags, err)
}

func callForFile(file *os.File, other *os.File, random *rand.Rand) string {
	data, place, kind := someBytes(random), random.Int63n(40)-1, random.Intn(17)
	// The offsets of a folder differ between file systems.
	if info, err := file.Stat(); err == nil && info.IsDir() && kind > 4 {
		return "a folder"
	}
	switch kind {
	case 0, 1:
		size, err := file.Read(data)
		return fmt.Sprint("Read ", data[:size], err)
	case 2:
		size, err := file.ReadAt(data, place)
		return fmt.Sprint("ReadAt ", data[:size], err)
	case 3:
		return wordsOf(file.Stat())
	case 4:
		return fmt.Sprint("Close ", file.Close())
	case 5, 6:
		return fmt.Sprint(file.Seek(place-10, random.Intn(3)))
	case 7, 8:
		return fmt.Sprint(file.WriteAt(data, place))
	case 9:
		return fmt.Sprint("Truncate ", file.Truncate(place))
	case 10:
		size, err := io.Copy(file, io.NewSectionReader(other, 0, 10))
		return fmt.Sprint("Copy ", size, err)
	case 11:
		if open := int(file.Fd()); open >= 0 {
			return fmt.Sprint("Fallocate ", syscall.Fallocate(open, uint32(random.Intn(2)), place, int64(len(data))))
		}
	case 12:
		if open := int(file.Fd()); open >= 0 {
			how := []int{syscall.LOCK_SH, syscall.LOCK_EX, syscall.LOCK_EX, syscall.LOCK_UN}[random.Intn(4)]
			return fmt.Sprint("Flock ", syscall.Flock(open, how|syscall.LOCK_NB))
		}
	}
	return fmt.Sprint(file.Write(data))
}

// What server 2 has done in all its lives.
type promises struct {
	synced, written     int
	lives, losses, torn int
	appended            int // bytes, with O_SYNC
}

var promised promises //wavetank:shared

func writeAndSync(name string, data []byte) {
	file := get(os.Create(name))
	get(file.Write(data))
	must(file.Sync())
	must(file.Close())
}

// Server 2 crashes again and again. It keeps a number in the two files of a folder, which it then renames.
func testCrashes(host *wavetank.Host) {
	if host.ID == 1 {
		time.Sleep(3200 * time.Millisecond)
		expect(promised.lives >= 75 && promised.losses > 0 && promised.torn > 0, "too little was lost or torn:", promised)
	}
	if host.ID != 2 {
		return
	}
	promised.lives++
	number := 0
	for _, folder := range get(filepath.Glob("done*")) {
		first, second := get(os.ReadFile(folder+"/first")), get(os.ReadFile(folder+"/second"))
		expect(string(first) == folder[4:] && bytes.Equal(first, second), folder, "has", first, second)
		if found := get(strconv.Atoi(folder[4:])); found > number {
			number = found
		}
	}
	expect(number >= promised.synced, "folder", promised.synced, "is lost")
	// The syncs of other files do not protect this one.
	unsynced, _ := os.ReadFile("unsynced")
	if len(unsynced) < (promised.written-2)*2000 {
		promised.losses++
	} else if len(unsynced)%2000 != 0 || bytes.IndexByte(unsynced, 0) >= 0 {
		promised.torn++
	}
	appended := get(os.OpenFile("appended", os.O_CREATE|os.O_WRONLY|os.O_APPEND|os.O_SYNC, 0o644))
	expect(get(appended.Stat()).Size() >= int64(promised.appended), "a write with O_SYNC is lost")
	_ = os.Remove("unsynced") // the first life has none
	log := get(os.Create("unsynced"))
	for promised.written = 0; ; time.Sleep(5 * time.Millisecond) {
		number++
		promised.appended += get(appended.Write([]byte{1}))
		must(os.MkdirAll("new", 0o755))
		writeAndSync("new/first", []byte(strconv.Itoa(number)))
		writeAndSync("new/second", []byte(strconv.Itoa(number)))
		must(os.Rename("new", fmt.Sprint("done", number)))
		must(get(os.Open(".")).Sync())
		promised.synced = number
		must(os.RemoveAll("old"))
		_ = os.Rename(fmt.Sprint("done", number-1), "old") // the first one has none before it
		get(log.Write(bytes.Repeat([]byte{1}, 2000)))
		promised.written++
	}
}

// Server 2 crashes after 1 s. Its files are durable without an fsync of their own.
func testStorage(host *wavetank.Host) {
	_, err := os.Stat("folder")
	var before time.Time
	for i := 0; i < 10; i++ {
		name := fmt.Sprint("folder/", i)
		if err != nil {
			must(os.MkdirAll("folder", 0o755))
			must(os.WriteFile(name, []byte(name), 0o622))
			time.Sleep(time.Millisecond)
		}
		info := get(os.Stat(name))
		expect(info.Mode() == 0o600 && info.ModTime().After(before), name, "has", info.Mode(), info.ModTime())
		before = info.ModTime()
		expect(string(get(os.ReadFile(name))) == name, name, "is lost")
	}
	must(os.Chtimes("folder", before, time.Unix(5, 0)))
	must(os.Chmod("folder", 0o700))
	expect(get(os.Stat("folder")).ModTime().Unix() == 5 && get(os.Stat("folder")).Mode().Perm() == 0o700)
	syscall.Sync()
	time.Sleep(2 * time.Second)
}

// The names come in pieces, each of them once, and in no particular order.
func testListing(*wavetank.Host) {
	var created []string
	for i := 0; i < 500; i++ {
		created = append(created, fmt.Sprintf("%03d", i))
		must(os.WriteFile(created[i], nil, 0o644))
	}
	listed := get(get(os.Open(".")).Readdirnames(0))
	fmt.Println("the listing begins with", listed[:3])
	expect(!sort.StringsAreSorted(listed), "the names are sorted")
	sort.Strings(listed)
	expect(fmt.Sprint(listed) == fmt.Sprint(created), listed)
}

// Server 2 crashes again and again, while it moves a synced file and its folders. The file always has one name.
func testMoves(host *wavetank.Host) {
	if host.ID != 2 {
		time.Sleep(3200 * time.Millisecond)
		return
	}
	if promised.synced == 0 {
		must(os.MkdirAll("0", 0o755))
		writeAndSync("0/data", nil)
		promised.synced++
	}
	for ; ; time.Sleep(2 * time.Millisecond) {
		names := get(filepath.Glob("*/data"))
		expect(len(names) == 1, "the names of the file are", names)
		old, next := filepath.Dir(names[0]), fmt.Sprint(rand.Intn(4))
		if next == old {
			continue
		}
		must(os.RemoveAll(next))
		kind := rand.Intn(4)
		if kind != 0 {
			must(os.Mkdir(next, 0o755))
		}
		if kind < 2 {
			must(syscall.Rename(old, next))
		} else {
			must(os.Rename(names[0], next+"/data"))
			must(os.Remove(old))
		}
	}
}

// Server 2 crashes again and again while its Start waits for the second sync. It has done nothing after that one.
func startSlowly() {
	first, _ := os.ReadFile("first")
	expect(len(first) == promised.lives, "the first sync has stored", len(first), "instead of", promised.lives)
	_, err := os.Stat("third")
	expectError(err, syscall.ENOENT)
	expect(promised.lives == 0 || len(get(os.ReadFile("late"))) == 0, "a write after the crash is stored")
	promised.lives++
	late := get(os.OpenFile("late", os.O_CREATE|os.O_WRONLY, 0o644))
	writeAndSync("first", make([]byte, promised.lives))
	writeAndSync("second", nil)
	get(late.WriteString("late"))
	writeAndSync("third", nil)
}

// Server 2 crashes again and again. It syncs its files, but never their folder.
func testNames(host *wavetank.Host) {
	if host.ID == 2 {
		_, err := os.Stat(fmt.Sprint(promised.synced))
		expect(promised.synced == 0 || err == nil, "a name is lost")
		writeAndSync(fmt.Sprint(promised.synced+1), nil)
		promised.synced++
	}
	time.Sleep(time.Second)
}
