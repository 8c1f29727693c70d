package imports

import (
	"cmp"
	"slices"
	"strings"
	"time"
)

// maxMerged is how many checks become one. Its file names them all, and can't have any size.
const maxMerged = 50

// mergeChecks gives each host its checks, and makes one of those that do the same. The check of a host itself is the same as any ping of it.
func (d *draft) mergeChecks() {
	type identity struct {
		host                        *host
		plugin, args, keys, windows string
		address, alone, once        bool
		timeout                     time.Duration
	}
	pings := map[*host]*check{}
	var off []*check // They stay apart, and come last, so that a check that runs gets the best name.
	for _, c := range d.checks {
		if !c.isOff() && c.plugin == "ping" && c.address && !c.alive && !slices.Contains(c.args, "-6") && pings[c.host] == nil {
			pings[c.host] = c
		}
	}
	first := map[identity]*check{}
	kept := d.checks[:0]
	for _, c := range d.checks {
		if c.isOff() {
			off = append(off, c)
			continue
		}
		id := identity{c.host, c.plugin, strings.Join(c.args, "\x00"), c.keys, strings.Join(c.windows, "\n"), c.address, c.alone, c.once, c.timeout}
		other := first[id]
		if p := pings[c.host]; c.alive && p != nil && slices.Equal(p.windows, c.windows) {
			other = p
		}
		if other != nil && len(other.also) < maxMerged {
			other.absorb(c)
			d.left("check", "the same as another one of its host, which has the recipients of both")
			continue
		}
		first[id], c.host.checks, kept = c, append(c.host.checks, c), append(kept, c)
	}
	for _, c := range off {
		c.host.checks = append(c.host.checks, c)
	}
	d.checks = slices.Concat(kept, off)
}

// absorb makes a check stand for another one, too: it notifies the recipients of both, and no later than either did.
func (c *check) absorb(o *check) {
	c.also = append(c.also, o.name)
	c.titles = slices.Concat(c.titles, o.titles)
	if c.interval != o.interval {
		c.interval = min(cmp.Or(c.interval, defaultInterval), cmp.Or(o.interval, defaultInterval))
	}
	switch {
	case len(c.to) == 0:
		c.remind = o.remind
	case len(o.to) > 0:
		c.remindEvery(o.remind)
	}
	c.waitWith(o)
	if !o.muted {
		c.louder(o.noises...)
	}
	c.muted = c.muted && o.muted
	c.unknownTo = slices.Concat(c.unknownTo, o.unknownTo)
	for address, n := range o.to {
		c.notify(address, n)
	}
	if !strings.Contains(c.note, o.note) {
		c.note = strings.TrimSpace(c.note + "\n" + o.note)
	}
}

// remindEvery sets the time between reminders, unless somebody else wants them more often.
func (c *check) remindEvery(d time.Duration) {
	bothSet := c.remind != 0 && d != 0
	if bothSet && c.remind != d {
		c.louder(noiseShortest)
	}
	if c.remind == 0 || d > 0 && (c.remind == never || d < c.remind) {
		c.remind = d
	}
}

// beAlive makes the check of a host itself simpler if it only asks for any reply: the included ping does that without arguments.
func (c *check) beAlive() {
	critical, rest := takeOption(c.args, "-c")
	_, rest = takeOption(rest, "-w")
	_, rest = takeOption(rest, "-p")
	if c.plugin == "ping" && c.address && strings.HasSuffix(critical, ",100%") && len(rest) == 0 {
		c.args, c.alive, c.timeout = nil, true, 0
	}
}
