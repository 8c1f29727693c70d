package plugins

import (
	"errors"
	"fmt"
	"io"
	"regexp"
	"strconv"
	"strings"

	"github.com/spf13/pflag"

	"github.com/dmonitor/dmonitor/plugins/internal/web"
)

// maxPattern is the longest regular expression that is accepted: its compiled form grows with it.
const maxPattern = 1000

// pageRule has the options for the page.
type pageRule struct {
	want, not      string
	regex, regexi  string
	linespan, none bool
	size           sizeRange
	noBody         bool

	pattern *regexp.Regexp
}

// pageSeen is the result of reading a page. If err is set, the page was cut off, and may have contained what is missing.
type pageSeen struct {
	outcome outcome // its text goes after what is known already
	err     error
	missing string // what was waited for
}

func (p *pageRule) flags(f *pflag.FlagSet) {
	f.StringVarP(&p.want, "string", "s", "", fmt.Sprintf("the page must contain this within its first %d KiB", maxBody>>10))
	f.StringVar(&p.not, "not-string", "", "the page must not contain this")
	f.StringVarP(&p.regex, "regex", "r", "", "the page must match this regular expression")
	f.StringVarP(&p.regexi, "regexi", "R", "", "the same, ignoring case")
	f.BoolVarP(&p.linespan, "linespan", "l", false, "let . in the expression match line ends, too")
	f.BoolVar(&p.none, "invert-regex", false, "the page must not match the expression")
	f.VarP(&p.size, "pagesize", "m", "warning if the page has fewer bytes, or more: MIN or MIN:MAX")
	f.BoolVarP(&p.noBody, "no-body", "N", false, "don't wait for the page, unless another option needs it")
}

// prepare compiles the pattern. It returns an error for invalid options.
func (p *pageRule) prepare() error {
	pattern, flags := p.regex, ""
	if p.regexi != "" {
		if p.regex != "" {
			return errors.New("use only one of -r and -R")
		}
		pattern, flags = p.regexi, "i"
	}
	switch {
	case pattern == "" && (p.none || p.linespan):
		return errors.New("--invert-regex and -l need -r or -R")
	case pattern == "":
		return nil
	case len(pattern) > maxPattern:
		return fmt.Errorf("regular expression of %d bytes: want at most %d", len(pattern), maxPattern)
	}
	if p.linespan {
		flags += "s" // . is any byte, ^ and $ are the page's ends
	} else {
		flags += "m" // ^ and $ are a line's
	}
	var err error
	if p.pattern, err = regexp.Compile("(?" + flags + ")" + pattern); err != nil {
		return fmt.Errorf("regular expression %s: %w", quote(pattern), err)
	}
	return nil
}

// wanted reports whether an option is about the content of the page.
func (p *pageRule) wanted() bool {
	return p.want != "" || p.not != "" || p.pattern != nil || p.size != sizeRange{}
}

// run reads the page as far as necessary, and judges it.
func (p *pageRule) run(body io.Reader, contentType string) pageSeen {
	text := &pageText{kind: contentType}
	err := p.read(text, body)
	if errors.Is(err, web.ErrEvicted) { // Another page waits for the memory.
		return p.lacks(err, "", "its end")
	}
	var o outcome
	undecided := text.cut && (p.not != "" || p.none)
	switch has := text.has(p.want); {
	case !has && text.cut:
		undecided = true
	case !has:
		return p.lacks(err, fmt.Sprintf(", but %s is not in the page", quote(p.want)), quote(p.want))
	case p.want != "":
		o.text += " with " + quote(p.want)
	}
	if p.not != "" {
		if text.has(p.not) {
			return pageSeen{outcome: fail("%s, but %s is in the page", o.text, quote(p.not))}
		}
		o.text += " without " + quote(p.not)
	}
	if p.pattern != nil {
		found := text.find(p.pattern)
		pattern := quote(p.regex + p.regexi)
		switch {
		case found == nil && text.cut:
			undecided = true
		case found == nil && !p.none:
			return p.lacks(err, fmt.Sprintf("%s, but nothing in the page matches %s", o.text, pattern), "what matches "+pattern)
		case found != nil && p.none:
			return pageSeen{outcome: fail("%s, but the page has %s, which matches %s", o.text, quote(string(found)), pattern)}
		case p.none:
			o.text += " and nothing that matches " + pattern
		default:
			o.text += " and " + quote(string(found))
		}
	}
	if undecided {
		return pageSeen{outcome: unknown(", but the text may lie beyond the first %d KiB, which are all that is read,", maxBody>>10)}
	}
	// That something is not there is known of a whole page only.
	if (p.not != "" || p.none) && err != nil && !errors.Is(err, io.EOF) {
		return pageSeen{outcome: outcome{exit: exitFail}, err: err, missing: "its end"}
	}
	return p.measure(body, len(text.bytes), err, o)
}

// read reads the part of the page that has to be searched. The error is io.EOF if that is the whole page, and nil if the
// rest doesn't matter.
func (p *pageRule) read(text *pageText, body io.Reader) error {
	switch {
	case p.not != "" || p.pattern != nil:
		return text.readAll(body)
	case p.want != "": // the string alone: no need to wait for more
		return text.readUntil(body, p.want)
	}
	return nil
}

// lacks returns the result for a page without a required text. If the page was cut off, its end is what is missing.
func (p *pageRule) lacks(err error, text, what string) pageSeen {
	if err == nil || errors.Is(err, io.EOF) {
		return pageSeen{outcome: outcome{exit: exitFail, text: text}}
	}
	return pageSeen{outcome: outcome{exit: exitFail}, err: err, missing: what}
}

// measure reads on as far as necessary for the size.
func (p *pageRule) measure(body io.Reader, read int, err error, o outcome) pageSeen {
	if p.size == (sizeRange{}) {
		return pageSeen{outcome: o}
	}
	n, most := int64(read), p.size.min
	if p.size.max > 0 {
		most = p.size.max + 1
	}
	if n < most && (err == nil || errors.Is(err, io.EOF) && n >= maxBody) {
		more, cerr := io.Copy(io.Discard, io.LimitReader(body, most-n))
		n, err = n+more, cerr
	}
	if err != nil && !errors.Is(err, io.EOF) && n < most {
		return pageSeen{outcome: outcome{exit: exitFail}, err: err, missing: "its end"}
	}
	o.perf = []string{fmt.Sprintf("size=%dB;%s;;0", n, p.size.String())}
	switch {
	case n < p.size.min:
		o.exit, o.text = exitWarning, fmt.Sprintf("%s, but only %d bytes", o.text, n)
	case p.size.max > 0 && n > p.size.max:
		o.exit, o.text = exitWarning, fmt.Sprintf("%s, but more than %d bytes", o.text, p.size.max)
	}
	return pageSeen{outcome: o}
}

// sizeRange is the valid size of a page in bytes; without max there is no upper limit.
type sizeRange struct{ min, max int64 }

// Set implements pflag.Value: MIN or MIN:MAX.
func (r *sizeRange) Set(s string) error {
	low, high, bounded := strings.Cut(s, ":")
	least, err := strconv.ParseUint(low, 10, 40)
	most, err2 := uint64(0), error(nil)
	if bounded {
		most, err2 = strconv.ParseUint(high, 10, 40)
	}
	if err != nil || err2 != nil || bounded && (most < least || most == 0) {
		return fmt.Errorf("%s: want bytes, MIN or MIN:MAX", quote(s))
	}
	*r = sizeRange{int64(least), int64(most)}
	return nil
}

// String implements pflag.Value, and is the range as perfdata have it.
func (r *sizeRange) String() string {
	switch {
	case *r == sizeRange{}:
		return ""
	case r.max == 0:
		return fmt.Sprintf("%d:", r.min)
	}
	return fmt.Sprintf("%d:%d", r.min, r.max)
}

// Type implements pflag.Value; it names the value in --help.
func (r *sizeRange) Type() string { return "bytes" }
