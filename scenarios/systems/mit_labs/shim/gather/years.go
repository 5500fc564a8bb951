// How the tester of the course has changed over the years.
package main

import (
	"fmt"
	"path/filepath"
	"regexp"
)

// The other columns are the fields of checks.Tester.
var years = []struct {
	name                                                     string
	mark                                                     string // in the code of its tester; the first match counts
	snapshots, loads, asks, ignoresOld, readsFirst, readsNil bool
}{
	{"2025 and later", `\brfsrv\b`, true, true, false, false, false, false},
	{"2022", `(?s)\bingestSnap\b.*\.CondInstallSnapshot\(`, true, true, true, false, false, false},
	{"2023, 2024", `\bingestSnap\b`, true, true, false, false, false, false},
	{"2021, later version", `CommandIndex > lastApplied`, true, false, true, true, false, false},
	{"2021", `\.CondInstallSnapshot\(`, true, false, true, true, true, false},
	{"a changed tester with snapshots", `\.Snapshot\(`, true, false, false, true, true, false},
	{"2017 to 2020", `\bstart1\b`, false, false, false, true, true, true},
	{"no tester in the folder", ``, true, true, false, false, true, false},
}

func matches(pattern string, code string) bool { return regexp.MustCompile(pattern).MatchString(code) }

// The row of the solution's year, as Go code.
func (s *solution) year(folder string) string {
	y := years[0]
	for _, y = range years {
		if matches(y.mark, s.testerCode) {
			break
		}
	}
	if y.mark == "" {
		y.asks = matches(`\.Save(RaftState|StateAndSnapshot)\(`, s.code)
		y.readsNil = !matches(`\) Snapshot\(`, s.code)
	}
	return fmt.Sprintf("Tester{%t, %t, %t, %t, %t, %t, %t}", y.snapshots, y.loads, y.asks, y.ignoresOld, y.readsFirst, y.readsNil,
		s.hasProcesses(folder))
}

// Whether its tester is that of 2026, which starts a process for each server.
func (s *solution) hasProcesses(folder string) bool {
	code := s.testerCode
	files, _ := filepath.Glob(filepath.Join(folder, "../tester1/*.go"))
	for _, file := range files {
		code += read(file)
	}
	return matches(`\b(DaemonClnt|TesterClnt)\b`, code)
}
