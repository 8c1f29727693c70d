package confdir

import (
	"os"
	"path/filepath"
	"testing"
)

// A folder that is suddenly empty is reported, and what it said stays in force; what somebody removes is gone.
func TestVanished(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		name   string
		change func(t *testing.T, dir string)
		want   string // the problems
		checks int    // in force
		people int
	}{
		{"the disk is not mounted", func(t *testing.T, dir string) { emptied(t, dir) }, `.: is empty, and had 2 hosts and 2 recipients; they stay in force; ` +
			`is the disk mounted? To remove them on purpose, create a file named .empty there`, 2, 2},
		{"the disk of hosts.d is not mounted", func(t *testing.T, dir string) { emptied(t, filepath.Join(dir, HostsDir)) }, `hosts.d: is empty, and had 2 hosts; they stay in force; ` +
			`is the disk mounted? To remove them on purpose, create a file named .empty there`, 2, 2},
		{"that of alert.d", func(t *testing.T, dir string) { emptied(t, filepath.Join(dir, AlertDir)) }, `alert.d: is empty, and had 2 recipients; they stay in force; ` +
			`is the disk mounted? To remove them on purpose, create a file named .empty there`, 2, 2},
		{"that of oncall.d", func(t *testing.T, dir string) { emptied(t, filepath.Join(dir, OnCallDir)) }, `oncall.d: is empty, and had 2 rotas; they stay in force; ` +
			`is the disk mounted? To remove them on purpose, create a file named .empty there`, 2, 2},
		{"all hosts are removed on purpose", func(t *testing.T, dir string) {
			emptied(t, filepath.Join(dir, HostsDir))
			write(t, filepath.Join(dir, HostsDir, ".empty"), "")
		}, "", 0, 2},
		{"the whole folder hosts.d is removed", func(t *testing.T, dir string) { remove(t, filepath.Join(dir, HostsDir)) }, "", 0, 2},
		{"one host is removed", func(t *testing.T, dir string) { remove(t, filepath.Join(dir, HostsDir, "a")) }, "", 1, 2},
	} {
		t.Run(tc.name, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			for _, file := range []string{"hosts.d/a/ssh", "hosts.d/b/ssh", "alert.d/ann@example.com", "alert.d/bob@example.com"} {
				write(t, filepath.Join(dir, file), "")
			}
			for _, rota := range []string{"ops", "web"} {
				write(t, filepath.Join(dir, OnCallDir, rota), "weekly from 2026-11-02 09:00 ann@example.com")
			}
			old, problems := Read(os.DirFS(dir), Defaults{})
			if len(problems) > 0 {
				t.Fatal(problems)
			}
			tc.change(t, dir)
			fresh, problems := Read(os.DirFS(dir), Defaults{})
			problems = append(problems, Vanished(old, fresh)...)
			got := ""
			if err := problems.Err(); err != nil {
				got = err.Error()
			}
			if got != tc.want {
				t.Errorf("problems:\n%s\nwant:\n%s", got, tc.want)
			}
			kept := Keep(old, fresh, problems)
			if len(kept.Checks) != tc.checks || len(kept.Recipients) != tc.people {
				t.Errorf("%d checks and %d recipients in force, want %d and %d", len(kept.Checks), len(kept.Recipients), tc.checks, tc.people)
			}
			if len(kept.Rotas) != 2 {
				t.Errorf("%d rotas in force, want 2", len(kept.Rotas))
			}
		})
	}
}

// The only rota stays in force as long as somebody uses it.
func TestOnlyRotaVanishes(t *testing.T) {
	t.Parallel()
	for recipient, want := range map[string]int{"rota/ops": 1, "ann@example.com": 0} {
		dir := t.TempDir()
		write(t, filepath.Join(dir, AlertDir, recipient), "")
		write(t, filepath.Join(dir, OnCallDir, "ops"), "weekly from 2026-11-02 09:00 ann@example.com")
		old, _ := Read(os.DirFS(dir), Defaults{})
		emptied(t, filepath.Join(dir, OnCallDir))
		fresh, problems := Read(os.DirFS(dir), Defaults{})
		problems = append(problems, Vanished(old, fresh)...)
		if kept := Keep(old, fresh, problems); len(kept.Rotas) != want || len(problems) != want {
			t.Errorf("%s: %d rotas in force, want %d; %v", recipient, len(kept.Rotas), want, problems)
		}
	}
}

// emptied removes everything in a folder.
func emptied(t *testing.T, dir string) {
	t.Helper()
	remove(t, dir)
	mkdir(t, dir)
}

func remove(t *testing.T, path string) {
	t.Helper()
	if err := os.RemoveAll(path); err != nil {
		t.Fatal(err)
	}
}
