// Command gather makes a GOPATH in which a solution of the course builds with the shim as its tester. It copies the
// solution and each package that Go itself would find for it. It prints the options for `go build`.
//
// Usage: gather SOLUTION SHIM GOPATH/src
package main

import (
	"fmt"
	"log"
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func write(path string, text string) {
	check(os.MkdirAll(filepath.Dir(path), 0o755))
	check(os.WriteFile(path, []byte(text), 0o644))
}

// Empty if the file cannot be read.
func read(path string) string {
	text, _ := os.ReadFile(path)
	return strings.TrimPrefix(string(text), "\ufeff")
}

// The kit for Go neither watches nor resets the global variables of a file that begins with this.
const sharedMark = "//wavetank:shared\n"

func main() {
	log.SetFlags(0)
	if len(os.Args) != 4 {
		log.Fatal("usage: gather SOLUTION SHIM GOPATH/src")
	}
	raft, shim, src := os.Args[1], os.Args[2], os.Args[3]
	// Stacks leave out the files of this folder.
	add := func(from string, to string, replacements ...string) {
		text := strings.NewReplacer(replacements...).Replace(read(filepath.Join(shim, from)))
		write(filepath.Join(src, to), sharedMark+"//line /wavetank/tester/"+from+":1\n"+text)
	}
	solution := readSolution(raft, shim)
	packages := newPackages(raft, src, solution.hasAPI)
	packages.watchesOwn = solution.hasProcesses(raft)
	packages.copy(raft, "course/raft", solution.files)
	for _, name := range []string{"checks", "disks", "evidence", "pauses", "votes"} {
		add("checks/"+name+".go", "course/checks/"+name+".go")
	}
	write(filepath.Join(src, "course/checks/solution.go"), fmt.Sprintf(
		"package checks\n\nfunc init() { Year = %s }\n", solution.year(raft)))
	write(filepath.Join(src, "course/raft/wavetank_added.go"),
		"package "+solution.name+`; import wavetankChecks "course/checks"; var wavetankNote = wavetankChecks.Note`)
	add("labrpc.go", "course/labrpc/labrpc.go")
	add("codec/codec.go", "course/codec/codec.go")
	add("labgob.go", "course/labgob/labgob.go")
	add("alone.go", "main/alone.go")
	if solution.hasAPI {
		if !packages.copied["course/raftapi"] {
			add("raftapi/raftapi.go", "course/raftapi/raftapi.go")
		}
		add("annotations.go", "course/tester1/annotations.go")
		add("persister.go", "course/tester1/persister.go", "package raft", "package tester")
		add("main.go", "main/main.go", "raft.ApplyMsg", "raftapi.ApplyMsg", "raft.Persister", "tester.Persister",
			"raft.OpenPersister", "tester.OpenPersister",
			`"course/raft"`, `"course/raft"; "course/raftapi"; tester "course/tester1"`)
	} else {
		replacements := []string{"package raft", "package " + solution.name}
		for _, own := range regexp.MustCompile(`\*Persister\) [A-Z]\w*\(`).FindAllString(solution.code, -1) {
			replacements = append(replacements, own, "*Persister) _(")
		}
		add("persister.go", "course/raft/wavetank_persister.go", replacements...)
		add("main.go", "main/main.go")
	}
	if wanted := packages.language(raft); wanted >= 23 {
		write(filepath.Join(src, "main/version.go"), fmt.Sprintf("//go:debug default=go1.%d\npackage main\n", wanted))
	}
	fmt.Println(strings.Join(packages.options, " "))
}
