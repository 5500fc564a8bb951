// The paths of the files whose changes a crash loses.
package wavetank

// #include <wavetank_system.h>
// typedef const char file_name;
import "C"

import (
	"sort"
	"strconv"
	"strings"
	"unsafe"
)

// Calls `visit` for everything below this folder, in no certain order.
func (n *inode) visitAll(path string, visit func(n *inode, path string)) {
	visit(n, path)
	for name, child := range n.children {
		child.visitAll(path+"/"+name, visit)
	}
}

// The name on the disk begins with the number of the folder (folders.go). Paths are relative to the working folder.
//
//export wavetank_describe_file
func wavetank_describe_file(self unsafe.Pointer, name *C.file_name, text *C.char, size C.size_t) {
	f := hosts[self].machine.folders
	if f == nil {
		return
	}
	parts := strings.Split(C.GoString((*C.char)(name)), "/")
	var paths []string
	f.root.visitAll("", func(n *inode, path string) {
		if name == nil && len(n.held) > 0 {
			paths = append(paths, strings.TrimPrefix(path, workingFolder+"/"))
		} else if len(parts) > 2 && n.children != nil && parts[1] == strconv.Itoa(n.number) {
			paths = append(paths, strings.TrimPrefix(path+"/"+parts[2], workingFolder+"/"))
		}
	})
	sort.Strings(paths)
	fill(text, size, strings.Join(paths, "\n"))
}
