package report

import (
	_ "embed"
	"html/template"
	"io"
	"sync"
)

//go:embed report.html
var page string

// The template is parsed only when it is needed, because this program is also every included plugin, and plugins start often.
var pageTemplate = sync.OnceValue(func() *template.Template {
	return template.Must(template.New("report").Funcs(template.FuncMap{"orDash": orDash}).Parse(page))
})

// HTML writes the report as one page that needs no other file, and can be printed. html/template escapes everything.
func (r *Report) HTML(w io.Writer) error { return pageTemplate().Execute(w, r) }
