// Go allows no overlay for its module cache. So a module from there is replaced by a link to its folder.
package main

import (
	"os"
	"path/filepath"
	"strings"
)

type goModule struct {
	Path, Version, Dir, GoMod string
}

// Lets the overlay reach these packages. The links stay in Go's build cache, because a new path would be compiled again.
func linkModules(packages []*goPackage, goMod string, replace map[string]string) {
	moduleCache, links := goVariable("GOMODCACHE")+"/", filepath.Join(goVariable("GOCACHE"), "wavetank")
	edits, isLinked := []string{"mod", "edit"}, map[string]bool{}
	for _, p := range packages {
		if p.Module == nil || !strings.HasPrefix(p.Dir, moduleCache) {
			continue
		}
		link := filepath.Join(links, strings.ReplaceAll(p.Module.Dir, "@", "-")) // `go mod edit` would read a version
		if !isLinked[link] {
			isLinked[link] = true
			check(os.MkdirAll(filepath.Dir(link), 0o755))
			if err := os.Symlink(p.Module.Dir, link); !os.IsExist(err) {
				check(err)
			}
			replace[filepath.Join(link, "go.mod")] = p.Module.GoMod // an old module has none in its folder
			edits = append(edits, "-replace="+p.Module.Path+"@"+p.Module.Version+"="+link)
		}
		linked := link + strings.TrimPrefix(p.Dir, p.Module.Dir)
		for file, changed := range replace {
			if filepath.Dir(file) == p.Dir {
				replace[filepath.Join(linked, filepath.Base(file))] = changed
				delete(replace, file)
			}
		}
		p.Dir = linked
	}
	if len(isLinked) > 0 {
		runGo(append(edits, goMod)...)
	}
}
