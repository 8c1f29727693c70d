package confdir

import (
	"fmt"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/dmonitor/dmonitor/internal/base/plaintext"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// maxSecretsSize limits all secrets of a node, in bytes. They are published in one message, however large the configuration is.
const maxSecretsSize = 1 << 20

// secrets reads secrets.d. No problem quotes a value.
func (r *reader) secrets() {
	if !r.isDir(SecretsDir, true) {
		return
	}
	names, size := r.list(SecretsDir), 0
	for _, name := range names {
		size += len(r.secret(name).Reveal())
		if size > maxSecretsSize || len(names) > events.MaxSecrets {
			r.report(SecretsDir, fmt.Sprintf("has more than %d files or %d KiB", events.MaxSecrets, maxSecretsSize>>10), "move some of them to another node")
			r.snapshot.Secrets, r.snapshot.Values = nil, nil
			return
		}
	}
}

// secret reads one file of secrets.d. The value is empty if the file is missing or has a problem.
func (r *reader) secret(name string) (value events.SecretValue) {
	file := path.Join(SecretsDir, name)
	if err := events.ValidateSecret(name); err != nil {
		remedy := "rename it"
		if lower := strings.ToLower(name); events.ValidateSecret(lower) == nil {
			remedy += " to " + lower
		}
		r.report(file, err.Error(), remedy)
		return value
	}
	if reservedSecret(name) {
		r.report(file, "this name is reserved", "move "+SecretFile(name)+" up one folder, or rename it")
		return value
	}
	data, edited, ok := r.read(file)
	if !ok {
		return value
	}
	text, problem := parseSecret(data)
	switch mode := r.mode(file).Perm(); {
	case problem != nil:
		r.report(file, problem.Message, problem.Remedy)
	case mode&tooOpen != 0:
		r.report(file, fmt.Sprintf("mode %#o is too open for a secret", mode), "chmod 0640, and chgrp dmonitor so that the service can read it; "+
			"for a Kubernetes Secret, set defaultMode: 0440 and the pod's fsGroup")
	default:
		if r.snapshot.Values == nil {
			r.snapshot.Values = map[string]events.SecretValue{}
		}
		value = events.NewSecretValue(text)
		r.snapshot.Secrets, r.snapshot.Values[name] = append(r.snapshot.Secrets, events.Secret{Name: name, Edited: edited}), value
	}
	return value
}

// parseSecret returns the value in a file: its text without white space at the ends.
func parseSecret(data []byte) (string, *Problem) {
	text := strings.TrimSpace(strings.ReplaceAll(string(plaintext.Of(data)), "\r\n", "\n"))
	switch {
	case text == "":
		return "", &Problem{Message: "is empty", Remedy: "write the secret into it, and nothing else"}
	case len(text) > events.MaxSecretLen:
		return "", &Problem{Message: fmt.Sprintf("has %d bytes", len(text)), Remedy: fmt.Sprintf("at most %d are allowed", events.MaxSecretLen)}
	case !utf8.ValidString(text) || strings.ContainsFunc(text, func(r rune) bool { return unicode.IsControl(r) && r != '\n' && r != '\t' }):
		return "", &Problem{Message: "is not text in UTF-8, or has control characters", Remedy: "save it as UTF-8; store a binary secret in base64"}
	case firstInvisible(strings.Join(strings.Fields(text), " ")) != 0: // A password may have any kind of space.
		found, remedy, _ := strings.Cut(invisibleIn(strings.Join(strings.Fields(text), " ")), ": ")
		return "", &Problem{Message: found, Remedy: remedy}
	}
	return text, nil
}

// Secret returns the value in one file of secrets.d, and reads no other file. The error is fs.ErrNotExist if there is no such file.
func Secret(fsys fs.FS, name string) (events.SecretValue, error) {
	r := &reader{fsys: fsys}
	value := r.secret(name)
	if len(r.problems) == 0 && len(r.snapshot.Secrets) == 0 {
		return value, fs.ErrNotExist
	}
	return value, r.problems.Err()
}

// keepSecrets is Keep for secrets.
func (s *Snapshot) keepSecrets(old Snapshot, problems Problems) {
	for _, was := range old.Secrets {
		if _, fresh := s.Values[was.Name]; fresh || !problems.Cover(SecretFile(was.Name)) || len(s.Secrets) == events.MaxSecrets {
			continue
		}
		s.Secrets = append(s.Secrets, was)
		if value, ok := old.Values[was.Name]; ok {
			if s.Values == nil {
				s.Values = map[string]events.SecretValue{}
			}
			s.Values[was.Name] = value
		}
	}
}

// secrets reports the secrets that a file names and that no node has, and what follows from that.
func (f *flaws) secrets(file string, names []string, so string) {
	for _, name := range names {
		if _, ok := f.catalog.Secrets[name]; ok {
			continue
		}
		remedy := fmt.Sprintf("write it to %s/%s on one node, with mode 0640", SecretsDir, name)
		if meant := Nearest(name, slices.Sorted(maps.Keys(f.catalog.Secrets))); meant != "" && meant != events.BeatSecret && !reservedSecret(meant) {
			remedy = "did you mean " + meant + "?"
		}
		message := fmt.Sprintf("the secret %s is missing, so %s", name, so)
		f.report(file, message, remedy)
		f.problems[f.seen[message]].MissingSecret = name
	}
}

// secretCopies reports the secrets whose copies differ.
func (f *flaws) secretCopies() {
	for _, name := range slices.Sorted(maps.Keys(f.catalog.Secrets)) {
		if s := f.catalog.Secrets[name]; len(s.Differ) > 0 && !reservedSecret(name) { // Other files are conflicts as a whole.
			f.report(SecretFile(name),
				fmt.Sprintf("the secret %s has another value on %s; the newest file is in force, that on %s", name, strings.Join(s.Differ, ", "), s.From),
				"keep the right file and remove the others: one is enough")
		}
	}
}
