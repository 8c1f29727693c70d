package listfile

import (
	"io"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/history/report"
	"github.com/dmonitor/dmonitor/internal/rules/subscriber"
)

var ownHeader = []string{"email", "status", "since", "reason"}

// Write writes a table that Read takes again, and in which a spreadsheet finds no formula.
func Write(w io.Writer, all []subscriber.Listed) error {
	rows := [][]string{ownHeader}
	for _, one := range all {
		address := string(one.Address)
		if needsApostrophe(address) {
			address = "'" + address
		}
		rows = append(rows, []string{address, string(one.Standing), one.Since.UTC().Format(time.RFC3339), oneCell(one.Reason)})
	}
	return report.WriteCSV(w, rows)
}

// oneCell removes from a mail server's reply all that could begin another cell. In many countries a spreadsheet splits at semicolons, and
// then takes no notice of our quotes.
func oneCell(text string) string {
	return strings.Join(strings.Fields(strings.NewReplacer(";", " ", "|", " ").Replace(text)), " ")
}
