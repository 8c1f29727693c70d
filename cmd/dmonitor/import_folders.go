package main

import (
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/imports"
	"github.com/dmonitor/dmonitor/internal/proc"
)

type importGatusCmd struct {
	importFlags
	EnvFile string `placeholder:"FILE" help:"Values of the variables in the configuration, as lines NAME=value; they win against the environment."`
}

// Run imports from Gatus, which reads a file or all those in a folder, and replaces variables.
func (c importGatusCmd) Run(a *app) error {
	return c.run(a, func(o imports.Options) (imports.Result, error) {
		o.Macros = map[string]string{}
		if c.EnvFile == "" {
			a.addEnvFile(&o, c.File)
		}
		if err := a.addVariables(o.Macros, c.EnvFile); err != nil {
			return imports.Result{}, err
		}
		if info, err := os.Stat(c.File); err != nil || !info.IsDir() || c.File == "-" {
			return c.text(a, o, maxSmallImport, imports.Gatus)
		}
		files, err := a.readFolder(c.File)
		if err != nil {
			return imports.Result{}, err
		}
		o.More = files[1:]
		return imports.Gatus(o, files[0].Name, files[0].Data)
	})
}

type importUpptimeCmd struct {
	importFlags
	EnvFile string `placeholder:"FILE" help:"Values of the repository's secrets, as lines NAME=value; they win against the environment."`
}

// Run imports from Upptime.
func (c importUpptimeCmd) Run(a *app) error {
	return c.run(a, func(o imports.Options) (imports.Result, error) {
		o.Macros = map[string]string{}
		if err := a.addVariables(o.Macros, c.EnvFile); err != nil {
			return imports.Result{}, err
		}
		return c.text(a, o, maxSmallImport, imports.Upptime)
	})
}

// addVariables adds those of the environment, and then those in a file, if one is named.
func (a *app) addVariables(all map[string]string, file string) error {
	for _, line := range a.environ {
		name, value, _ := strings.Cut(line, "=")
		all[name] = value
	}
	if file == "" {
		return nil
	}
	text, err := a.readUpTo(file, maxSmallImport)
	maps.Copy(all, imports.Variables(text))
	return err
}

// addEnvFile reads the variables in the file .env that Docker Compose has beside the configuration, or in the folder above it.
func (a *app) addEnvFile(o *imports.Options, config string) {
	if info, err := os.Stat(config); err != nil {
		return
	} else if !info.IsDir() {
		config = filepath.Dir(config)
	}
	for _, name := range []string{filepath.Join(config, ".env"), filepath.Join(config, "..", ".env")} {
		if info, err := os.Stat(name); err != nil || !info.Mode().IsRegular() {
			continue
		}
		if text, err := a.readUpTo(name, maxSmallImport); err == nil { // Otherwise the notes name the variables.
			o.Macros, o.MacrosFrom = imports.Variables(text), name
			return
		}
	}
}

// readFolder returns the files in YAML below a folder. Names with two dots are the copies that Kubernetes keeps of a ConfigMap.
func (a *app) readFolder(dir string) (files []imports.Source, err error) {
	size := 0
	err = fs.WalkDir(os.DirFS(dir), ".", func(name string, entry fs.DirEntry, err error) error {
		if ext := filepath.Ext(name); err != nil || entry.IsDir() || ext != ".yaml" && ext != ".yml" || strings.Contains(name, "..") {
			return err
		}
		data, err := a.readUpTo(filepath.Join(dir, name), maxSmallImport)
		size += len(data)
		if size > maxSmallImport {
			return fmt.Errorf("its files have more than %d MB", maxSmallImport>>20)
		}
		files = append(files, imports.Source{Name: name, Data: data})
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", dir, err)
	}
	if len(files) == 0 {
		return nil, fmt.Errorf("%w: %s has no files that end in .yaml or .yml", proc.ErrUsage, dir)
	}
	return files, nil
}

type importPrometheusCmd struct {
	importFlags
	Blackbox string `placeholder:"FILE" help:"blackbox.yml, with the modules (default: searched near the file)."`
}

// Run imports from Prometheus. The lists of targets are in files beside prometheus.yml.
func (c importPrometheusCmd) Run(a *app) error {
	beside := "."
	if c.File != "-" {
		beside = filepath.Dir(c.File)
	}
	return c.run(a, func(o imports.Options) (imports.Result, error) {
		names := []string{c.Blackbox}
		if c.Blackbox == "" {
			names = findBlackbox(beside)
		}
		for _, name := range names {
			data, err := a.readUpTo(name, maxSmallImport)
			if err != nil {
				return imports.Result{}, err
			}
			if strings.Contains(string(data), "prober") {
				o.More = append(o.More, imports.Source{Name: name, Data: data})
			}
		}
		if c.Blackbox != "" && len(o.More) == 0 {
			return imports.Result{}, fmt.Errorf("%w: --blackbox: %s has no modules; want the configuration of blackbox_exporter", proc.ErrUsage, c.Blackbox)
		}
		return c.text(a, o, maxSmallImport, func(o imports.Options, name string, data []byte) (imports.Result, error) {
			return imports.Prometheus(o, name, data, os.DirFS(beside))
		})
	})
}

// findBlackbox returns the files that may have the modules, the nearest first: those with "blackbox" in their name or in that of their
// folder, in dir and in the folder above it.
func findBlackbox(dir string) (found []string) {
	for _, base := range []string{dir, filepath.Join(dir, "..")} {
		for _, pattern := range []string{"*blackbox*.y*ml", "*blackbox*/*.y*ml", "*blackbox*/config/*.y*ml"} {
			names, _ := fs.Glob(os.DirFS(base), pattern) // The patterns are valid.
			for _, name := range names {
				name = filepath.Join(base, name)
				if f, err := os.Open(name); err == nil && f.Close() == nil && !slices.Contains(found, name) {
					found = append(found, name)
				}
			}
		}
	}
	return found
}
