// The folders and files of a server, on Wavetank's disk.
//
// That disk has no folders. So each folder has a number, a file has the name "/FOLDER/name" there, and a folder is
// the empty file "/PARENT/name/NUMBER". Thus a crash keeps or loses the renaming of a folder as a whole.
//
// A sync of that disk covers all files, but fsync covers one. So half of the files, chosen at random, hold back their
// changes until their own fsync, and a crash loses them. The others write at once, and a crash may tear them.
//
// That disk keeps the changes of different names independently. So a call that builds on an unsynced change of
// another name first waits for a sync, as a journalling file system may. Otherwise a crash could cut off a synced file.
package wavetank

// #include <wavetank_system.h>
import "C"

import (
	"sort"
	"strconv"
	"strings"
	"syscall"
)

const workingFolder = "/data"

type folders struct {
	host          *Host
	root, working *inode
	inodes        int // the highest number

	// Changes that others may build on are counted. A crash keeps those up to `durable`.
	changes, durable int
	vacated          map[entry]int // the change that has freed this name
}

type entry struct {
	parent   *inode
	name     string
	isFolder bool
}

// The disk has no room for these, so they stay in memory across crashes.
type attributes struct {
	changedAt int64
	mode      uint32
}

type serverFile struct {
	server     int
	nameOnDisk string
}

type inode struct {
	number   int
	parent   *inode // nil if it was removed
	name     string
	children map[string]*inode // nil for a file
	*attributes

	placed, movedOut int // of a folder: the change that gave it its name, and the last one that moved something out

	content
	isOnDisk  bool // the content is not read yet
	holdsBack bool
	held      []change

	flock, fcntlLock fileLock
}

// A write, or without data the new size.
type change struct {
	place int64
	data  []byte
}

// The root, the working folder and /tmp have the numbers up to this one. They are not on the disk.
const fixedFolders = 3

func (n *inode) nameOnDisk() string {
	name := "/" + strconv.Itoa(n.parent.number) + "/" + n.name
	if n.children != nil {
		name += "/" + strconv.Itoa(n.number)
	}
	return name
}

func (n *inode) attach(parent *inode, name string) *inode {
	n.parent, n.name, parent.children[name] = parent, name, n
	return n
}

func (f *folders) key(n *inode) serverFile { return serverFile{f.host.ID, n.nameOnDisk()} }

// Gives a file or folder the attributes that it had before the crash.
func (f *folders) recall(n *inode) *inode {
	if before := directory.attributes[f.key(n)]; before != nil {
		*n.attributes = *before
	}
	directory.attributes[f.key(n)] = n.attributes
	return n
}

func (f *folders) newInode(isFolder bool) *inode {
	f.inodes++
	n := &inode{number: f.inodes, attributes: &attributes{faketime, 0o644}, holdsBack: virtualRand64()&1 == 0}
	if isFolder {
		n.children, n.mode = map[string]*inode{}, 0o755
	}
	return n
}

// Entry has no turn, but it can read the files that are in memory.
func (h *Host) waitForFiles() {
	if !h.isInspected || h.machine.folders == nil {
		h.wait()
	}
}

func (h *Host) ownFolders() *folders {
	h.waitForFiles()
	if h.machine.folders == nil {
		h.machine.folders = readFolders(h)
	}
	return h.machine.folders
}

func readFolders(h *Host) *folders {
	f := &folders{host: h, vacated: map[entry]int{}}
	f.root = f.newInode(true)
	f.root.parent = f.root
	f.working = f.recall(f.newInode(true).attach(f.root, workingFolder[1:]))
	temporary := f.recall(f.newInode(true).attach(f.root, "tmp"))
	var names C.wt_bytes
	h.check(C.wt_list_files(h.host, &names))
	entries := map[int][][]string{} // by folder
	for _, name := range strings.Split(string(copied(names)), "\x00") {
		if parts := strings.Split(name, "/"); parts[0] == "" && len(parts) > 2 {
			parent, _ := strconv.Atoi(parts[1])
			entries[parent] = append(entries[parent], parts[2:])
			// Also the numbers of folders that a crash has cut off stay in use.
			if own, _ := strconv.Atoi(strings.Join(parts[3:], "")); own > f.inodes {
				f.inodes = own
			}
			if parent > f.inodes {
				f.inodes = parent
			}
		}
	}
	for open := []*inode{f.root, f.working, temporary}; len(open) > 0; open = open[1:] {
		for _, parts := range entries[open[0].number] {
			n := f.newInode(len(parts) > 1)
			if n.isOnDisk = n.children == nil; !n.isOnDisk {
				n.number, _ = strconv.Atoi(parts[1])
				open = append(open, n)
			}
			other := open[0].children[parts[0]]
			f.recall(n.attach(open[0], parts[0]))
			if other != nil { // a crash has lost the removal of an empty folder that a rename has replaced
				if len(entries[other.number]) > 0 {
					n, other = other, n
				}
				f.remove(other)
				n.attach(open[0], parts[0])
			}
		}
	}
	return f
}

// Returns the folder in which the path ends, and the last name; that is "." for the folder itself.
func (f *folders) walk(from *inode, path string) (*inode, string, syscall.Errno) {
	if path == "" {
		return nil, "", syscall.ENOENT
	}
	if path[0] == '/' {
		from = f.root
	}
	last := "."
	for _, name := range strings.FieldsFunc(path, func(c rune) bool { return c == '/' }) {
		if from = from.child(last); from == nil {
			return nil, "", syscall.ENOENT
		}
		if last = name; from.children == nil {
			return nil, "", syscall.ENOTDIR
		}
	}
	if n := from.child(last); n != nil && n.children == nil && strings.HasSuffix(path, "/") {
		return nil, "", syscall.ENOTDIR
	}
	if from.parent == nil {
		return nil, "", syscall.ENOENT
	}
	return from, last, 0
}

func (n *inode) child(name string) *inode {
	switch name {
	case ".":
		return n
	case "..":
		return n.parent
	}
	return n.children[name]
}

// As a result: the call is repeated after a sync.
const needsSync = isReal - 1

// A file and a folder of one name, and any two folders, have different names on the disk.
func (f *folders) isNameUnsettled(parent *inode, name string, forFolder bool) bool {
	return f.vacated[entry{parent, name, true}] > f.durable ||
		forFolder && f.vacated[entry{parent, name, false}] > f.durable
}

func (f *folders) isPathUnsettled(folder *inode) bool {
	return folder != f.root && (folder.placed > f.durable || f.isPathUnsettled(folder.parent))
}

func (f *folders) enter(n *inode, parent *inode, name string) {
	f.changes++
	n.attach(parent, name)
	n.placed, parent.changedAt, directory.attributes[f.key(n)] = f.changes, faketime, n.attributes
}

func (f *folders) leave(n *inode) {
	f.changes++
	f.vacated[entry{n.parent, n.name, n.children != nil}], n.parent.changedAt = f.changes, faketime
	delete(n.parent.children, n.name)
}

func (f *folders) create(parent *inode, name string, isFolder bool, mode uintptr) *inode {
	n := f.newInode(isFolder)
	n.mode = uint32(int(mode) & 0o7777 &^ f.host.machine.umask)
	f.enter(n, parent, name)
	f.host.Write(n.nameOnDisk(), 0, nil)
	return n
}

// An open file keeps its content.
func (f *folders) detach(n *inode) {
	f.leave(n)
	n.parent, n.held = nil, nil
}

func (f *folders) remove(n *inode) {
	f.host.check(C.wt_remove(f.host.host, f.host.name(n.nameOnDisk())))
	f.detach(n)
}

func (f *folders) rename(n *inode, parent *inode, name string) {
	if other := parent.children[name]; other != nil && other.children != nil {
		f.remove(other)
	} else if other != nil {
		f.detach(other)
	}
	before := f.host.name(n.nameOnDisk())
	if f.leave(n); parent != n.parent {
		n.parent.movedOut = f.changes
	}
	f.enter(n, parent, name)
	f.host.check(C.wt_rename(f.host.host, before, f.host.name(n.nameOnDisk())))
}

func (f *folders) load(n *inode) {
	if n.isOnDisk {
		size := C.wt_file_size(f.host.host, f.host.name(n.nameOnDisk()))
		if size < 0 {
			f.host.Stop()
		}
		block := make([]byte, blockBytes)
		for _, number := range blocksWithData(int64(size)) {
			n.write(number*blockBytes, f.host.readInto(block, n.nameOnDisk(), number*blockBytes))
		}
		n.size, n.isOnDisk = int64(size), false
	}
}

// The disk does not tell where a file has holes. Behind this many blocks, only those are read that were ever written.
const nearBlocks = 1024

func blocksWithData(size int64) (numbers []int64) {
	for number := int64(0); number < nearBlocks && number*blockBytes < size; number++ {
		numbers = append(numbers, number)
	}
	if size > nearBlocks*blockBytes {
		for number := range directory.farBlocks {
			if number*blockBytes < size {
				numbers = append(numbers, number)
			}
		}
		sort.Slice(numbers, func(i, j int) bool { return numbers[i] < numbers[j] })
	}
	return numbers
}

func (f *folders) write(n *inode, place int64, data []byte) {
	f.record(n, change{place, append([]byte(nil), data...)})
	n.write(place, data)
}

func (f *folders) resize(n *inode, size int64) {
	if size > n.size {
		f.write(n, size-1, []byte{0}) // the disk leaves a hole before it
	} else if size < n.size {
		f.record(n, change{place: size})
		n.shorten(size)
	}
}

func (f *folders) record(n *inode, c change) {
	f.host.wait()
	n.changedAt, directory.hasWritten = faketime, true
	if n.parent == nil {
		return
	}
	if n.held = append(n.held, c); !n.holdsBack {
		f.release(n)
	}
}

func (f *folders) release(n *inode) {
	for _, c := range n.held {
		if c.data == nil {
			f.host.Truncate(n.nameOnDisk(), c.place)
		} else {
			f.host.Write(n.nameOnDisk(), c.place, c.data)
		}
	}
	n.held = nil
}

func (f *folders) sync(n *inode) {
	directory.hasSynced = true
	f.release(n)
	f.syncDisk()
}

func (f *folders) syncDisk() {
	changes := f.changes
	f.host.Sync()
	if changes > f.durable {
		f.durable = changes
	}
	if f.durable == f.changes && len(f.vacated) > 0 {
		f.vacated = map[entry]int{}
	}
}

func (f *folders) syncAll() {
	for open := []*inode{f.root}; len(open) > 0; open = open[1:] {
		f.release(open[0])
		for _, name := range f.namesAfter(open[0], "") {
			open = append(open, open[0].children[name])
		}
	}
	f.sync(f.root)
}

// Linux lists a folder in no particular order, so the seed chooses one. An empty `last` comes before all names.
func (f *folders) namesAfter(folder *inode, last string) (names []string) {
	rank := func(name string) uint64 {
		hash := runSeed + uint64(f.host.ID)
		for _, letter := range []byte(name + "/") {
			hash = (hash ^ hash>>32 ^ uint64(letter)) * 0x9e3779b97f4a7c15
		}
		return hash
	}
	ranks, begin := map[string]uint64{}, rank(last)
	for name := range folder.children {
		if ranks[name] = rank(name); last == "" || ranks[name] > begin {
			names = append(names, name)
		}
	}
	sort.Slice(names, func(i, j int) bool { return ranks[names[i]] < ranks[names[j]] })
	return names
}
