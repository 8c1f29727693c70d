package validate

import (
	"cmp"
	"errors"
	"fmt"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/base/child"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/proc/named"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/channels"
	"github.com/dmonitor/dmonitor/services/mailer/program"
)

// checkChannels lists recipients that nobody on this node could notify: their channel is neither included nor a program here, or a setting
// is missing or wrong.
func checkChannels(s confdir.Snapshot, e *proc.Env, secrets named.Secrets) (problems confdir.Problems) {
	dirs := child.Dirs(e.Config, e.Plugins...)
	programs, unknown := program.New(program.Options{Dirs: dirs}), map[string]bool{}
	for _, r := range s.Recipients {
		channel, _ := events.ChannelOf(r.Address)
		if channel == "" || channel == events.RotaChannel || unknown[channel] {
			continue
		}
		file, err := programs.Find(channel)
		switch {
		case err != nil:
			unknown[channel] = true
			problems = append(problems, confdir.Problem{File: path.Join(confdir.AlertDir, channel), Message: err.Error(), Remedy: "correct or remove the program"})
		case file != "": // Only the program knows its settings.
		case channel == events.PersonChannel && s.Settings[r.Address].URL == "" && len(s.Settings[r.Address].Values) == 0: // She has steps instead.
		case !slices.Contains(channels.Names(), channel):
			unknown[channel] = true
			problems = append(problems, unknownChannel(channel, slices.Concat(channels.Names(), installedChannels(dirs))))
		default:
			if err := checkChannel(channel, s.Settings[r.Address], secrets); err != nil {
				problems = append(problems, channelProblem(r.Address, err))
			}
		}
	}
	return problems
}

func channelProblem(address string, err error) confdir.Problem {
	p := confdir.Problem{File: path.Join(confdir.AlertDir, address)}
	p.Message, p.Remedy, _ = strings.Cut(err.Error(), "; ")
	if setting, ok := errors.AsType[*channels.SettingError](err); ok {
		p.Key = "settings: " + setting.Key
	}
	return p
}

// checkChannel checks the settings of an included channel; only their names, if one of their secrets can't be read here.
func checkChannel(channel string, written events.ChannelSettings, secrets named.Secrets) error {
	filled, err := secrets.Channel(written)
	if err != nil {
		return channels.ValidateNames(channel, channels.Settings(written))
	}
	return cmp.Or(channels.Validate(channel, channels.Settings(filled)), channels.ValidateNumbers(channel, channels.Settings(filled)))
}

func unknownChannel(channel string, known []string) confdir.Problem {
	slices.Sort(known)
	remedy := "channels are " + strings.Join(slices.Compact(known), ", ")
	if meant := confdir.Nearest(channel, known); meant != "" {
		remedy = "did you mean " + meant + "? " + remedy
	}
	return confdir.Problem{
		File:    path.Join(confdir.AlertDir, channel),
		Message: fmt.Sprintf("there is no channel %s: it is not included, and this node has no program %s%s", channel, program.Prefix, channel), Remedy: remedy,
	}
}

// installedChannels lists the channels that have a program on this node.
func installedChannels(dirs []string) (names []string) {
	for _, dir := range dirs {
		found, _ := filepath.Glob(filepath.Join(dir, program.Prefix+"*")) // only a bad pattern is an error
		for _, file := range found {
			if name := strings.TrimPrefix(filepath.Base(file), program.Prefix); events.ValidateChannel(name) == nil {
				names = append(names, name)
			}
		}
	}
	return names
}

// notesOnChannels lists settings of channels that are valid, but probably don't work as intended.
func notesOnChannels(s confdir.Snapshot, secrets named.Secrets) (notes []string) {
	for _, r := range s.Recipients {
		channel, _ := events.ChannelOf(r.Address)
		filled, err := secrets.Channel(s.Settings[r.Address])
		if err != nil {
			continue
		}
		for _, note := range channels.Notes(channel, channels.Settings(filled)) {
			notes = append(notes, path.Join(confdir.AlertDir, r.Address)+": "+note)
		}
		for _, target := range channels.MentionTargets(channel, channels.Settings(filled)) {
			name := events.RotaOf(target)
			exists := slices.ContainsFunc(s.Rotas, func(rota events.Rota) bool { return strings.EqualFold(rota.Name, name) })
			if name != "" && !exists {
				notes = append(notes, path.Join(confdir.AlertDir, r.Address)+": settings: mention names a rota that is not in this folder's oncall.d; check its name")
			}
			person := events.PersonName(target)
			if _, hasFile := s.Logins.Person(person); person != "" && !hasFile {
				notes = append(notes, path.Join(confdir.AlertDir, r.Address)+": settings: mention names a person who is not in this folder's people.d; check her name")
			}
		}
	}
	return notes
}
