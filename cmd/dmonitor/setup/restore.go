package setup

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/setup/plan"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/internal/view/backup"
)

// checkRestore returns an error if the other options don't go with a restore, or without one.
func checkRestore(o Options) error {
	changesClusterFile := o.SMTP != "" || o.MailFrom != "" || o.Heartbeat != ""
	switch {
	case o.Backup == "" && o.KeyFile != "":
		return errors.New("--key-file is only for --restore; otherwise setup takes the key from the nodes, or creates one")
	case o.Backup == "":
		return nil
	case o.KeyFile == "":
		return errors.New("--restore needs --key-file FILE, your copy of cluster.key: the files and secrets in a backup are encrypted with it")
	case changesClusterFile:
		return errors.New("--restore brings back cluster.yaml, so leave out --smtp, --mail-from and --heartbeat-url-file. To change them, run setup again afterwards")
	case len(o.Remove) > 0:
		return errors.New("--restore needs no --remove: it forgets the nodes that you don't name, and keeps their files")
	}
	return nil
}

// readBackup reads the key and the backup, if there is one to restore.
func (s *Setup) readBackup(ctx context.Context) error {
	if s.o.Backup == "" {
		return nil
	}
	s.o.Progress("Reading the backup")
	ring, err := s.readKey()
	if err != nil {
		return plan.Refusal{Why: "--key-file: " + err.Error(), Remedy: "name your copy of /etc/dmonitor/cluster.key; nothing was changed"}
	}
	b, contents, err := openBackup(ctx, s.o.Backup, ring)
	if err != nil {
		return plan.Refusal{Why: fmt.Sprintf("--restore %s: %v", s.o.Backup, err), Remedy: "try another copy, or an older backup; nothing was changed"}
	}
	b.Keys = ring.IDs()
	b.Probers = contents.Probers
	if missing, _ := contents.Needs(b.Keys); len(missing) > 0 {
		return plan.Refusal{
			Why: fmt.Sprintf("%s, and %s has only %s; nothing was changed", missing[0], s.o.KeyFile, strings.Join(b.Keys, ", ")),
			Remedy: "if you have changed the key since the backup, add the older key to that file, as the second line. " +
				"If it is lost, see docs/operations/backup.md#what-if-the-key-is-lost",
		}
	}
	b.Todo = slices.Concat(contents.KeyAdvice(b.Keys), contents.ApplyAdvice(b.Keys), contents.RevokeAdvice(b.Keys),
		contents.FileAdvice(), contents.ListAdvice(), contents.SettingsAdvice())
	s.want.Backup = b
	return nil
}

// readKey accepts any mode: the copy comes from a password manager, or through a pipe.
func (s *Setup) readKey() (*key.Ring, error) {
	file, err := os.Open(s.o.KeyFile)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	text, err := io.ReadAll(io.LimitReader(file, key.MaxFile+1))
	if err != nil {
		return nil, err
	}
	s.key = string(text)
	return key.Parse(s.o.KeyFile, text)
}

func openBackup(ctx context.Context, name string, ring *key.Ring) (b *plan.Backup, contents backup.Contents, err error) {
	if info, err := os.Stat(name); err == nil && !info.Mode().IsRegular() {
		return nil, contents, errors.New("not a regular file")
	}
	file, err := os.Open(name)
	if err != nil {
		return nil, contents, err
	}
	defer file.Close()
	info, err := bus.CheckBackup(ctx, file)
	if err != nil {
		return nil, contents, err
	}
	sum := sha256.New()
	if _, err := io.Copy(sum, file); err != nil {
		return nil, contents, err
	}
	if _, err := file.Seek(0, io.SeekStart); err != nil {
		return nil, contents, err
	}
	if contents, err = backup.Read(ctx, file, ring, zerolog.Nop()); err != nil {
		return nil, contents, err
	}
	b = &plan.Backup{Sum: fmt.Sprintf("%x", sum.Sum(nil)), Time: view.Moment(info.Time), Files: map[string]plan.Folder{}}
	for _, s := range contents.Sources {
		b.Sources = append(b.Sources, plan.Source{
			Name: s.Name, Kind: string(s.Kind), Checks: s.Checks, Recipients: s.Recipients, NoFiles: s.NoFiles, BeatSecret: &s.BeatSecret,
		})
		b.Files[s.Name] = folderOf(s)
	}
	return b, contents, nil
}

// folderOf returns the files that a restore writes.
func folderOf(s backup.Source) plan.Folder {
	folder := plan.Folder{}
	for _, f := range s.Stored {
		if f.Omitted == "" && !f.Mode.IsDir() && f.Path != confdir.NodesFile {
			folder[f.Path] = fmt.Sprintf("%x", sha256.Sum256(f.Data))
		}
	}
	return folder
}

// readSums reads the lines of sha256sum. A line begins with a backslash if the backslashes in its path are doubled.
func readSums(text string) plan.Folder {
	folder := plan.Folder{}
	for line := range strings.Lines(text) {
		sum, path, _ := strings.Cut(printable(line), "  ./")
		folder[strings.ReplaceAll(path, `\\`, `\`)] = strings.TrimPrefix(sum, `\`)
	}
	return folder
}

// fromBackup sends the backup to a machine, which takes the data or the files of a source from it.
func (s *Setup) fromBackup(ctx context.Context, m *machine, what, source string) error {
	file, err := os.Open(s.o.Backup)
	if err != nil {
		return err
	}
	defer file.Close()
	a, err := m.send(ctx, file, script("restore"), what, s.want.Backup.Sum, source)
	s.relay(a["out"])
	return err
}
