package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"time"
)

// program is the compiled tests of one package, with breaks. The source files are never changed: the compiler gets an overlay.
type program struct {
	dir     string   // the package
	scratch string   // a folder for the program and its overlay
	flags   []string // for each run of the tests
	breaks  []mutant
	tests   []*test
	// limit is the processor time that a run may use. A break may cause an endless loop, and a busy machine mustn't look like one.
	limit time.Duration
	// usesClock says that the tests wait in real time, as those of a shell do.
	usesClock bool
}

func (p *program) path() string { return filepath.Join(p.scratch, "tests") }

// build compiles the program, and drops the breaks that don't compile.
func (p *program) build(ctx context.Context) error {
	slices.SortFunc(p.breaks, byPlace)
	for {
		output, err := p.compile(ctx)
		if err == nil {
			break
		}
		tried := len(p.breaks)
		p.breaks = slices.DeleteFunc(p.breaks, func(m mutant) bool { return bytes.Contains(output, []byte(m.copyName())) })
		if len(p.breaks) == tried {
			return fmt.Errorf("compile the tests of %s: %w\n%s", p.dir, err, output)
		}
	}
	return p.survey(ctx)
}

// compile leaves no program if the package has no tests.
func (p *program) compile(ctx context.Context) (output []byte, _ error) {
	overlay, err := p.writeOverlay()
	if err != nil {
		return nil, err
	}
	const allErrors = "-gcflags=-e -dwarf=false"
	return exec.CommandContext(ctx, "go", "test", "-c", "-vet=off", allErrors, "-overlay", overlay, "-o", p.path(), "./"+p.dir).CombinedOutput()
}

// writeOverlay stores the files with breaks, and returns the name of the file that points the compiler to them.
func (p *program) writeOverlay() (string, error) {
	byFile := map[*file][]mutant{}
	for _, m := range p.breaks {
		byFile[m.file] = append(byFile[m.file], m)
	}
	texts := map[string]string{}
	for f, breaks := range byFile {
		texts[f.path] = withCopies(f.source, breaks)
		texts[p.dir+"/chosen_mutant.go"] = fmt.Sprintf(chooser, f.packageName)
	}
	replace := map[string]string{}
	for name, text := range texts {
		replace[name] = filepath.Join(p.scratch, filepath.Base(name))
		if err := os.WriteFile(replace[name], []byte(text), 0o600); err != nil {
			return "", err
		}
	}
	data, err := json.Marshal(map[string]map[string]string{"Replace": replace})
	if err != nil {
		return "", err
	}
	overlay := filepath.Join(p.scratch, "overlay.json")
	return overlay, os.WriteFile(overlay, data, 0o600)
}
