package report

import (
	"encoding/csv"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// csvHeader names the columns. A row is about a check or about one outage, as the first column says.
var csvHeader = []string{
	"row", "host", "test", "from", "until", "target_percent", "available_percent", "available_with_silenced_percent", "missed",
	"down_seconds", "silenced_seconds", "blind_seconds", "unmonitored_seconds", "up_seconds", "outages", "evidence",
}

// ownColumns are those that customers don't get.
var ownColumns = []string{"available_with_silenced_percent", "silenced_seconds", "blind_seconds", "unmonitored_seconds"}

// CSV writes the report as a table for programs and spreadsheets: first a row for each check, then the total if it has one, then a row for each outage.
func (r *Report) CSV(w io.Writer) error {
	rows := [][]string{slices.Clone(csvHeader)}
	for i := range r.Checks {
		l := &r.Checks[i]
		rows = append(rows, []string{
			"check", l.Host, l.Test, r.From.Format(time.RFC3339), r.Until.Format(time.RFC3339), number(l.Target), optional(l.Available),
			optional(l.WithSilenced), strconv.FormatBool(l.Missed), seconds(l.Down), seconds(l.Silenced), seconds(l.Blind), seconds(l.Unmonitored),
			seconds(l.Up), strconv.Itoa(l.Outages), strings.Join(r.Notes, "; "),
		})
	}
	if t := r.Total; t != nil {
		rows = append(rows, []string{
			"total", "", "", r.From.Format(time.RFC3339), r.Until.Format(time.RFC3339), "", optional(t.Available), "", "", seconds(t.Down), "", "", "",
			seconds(t.Up), strconv.Itoa(t.Outages), "",
		})
	}
	for i := range r.Outages {
		o, ended := &r.Outages[i], ""
		if !o.Ended.IsZero() {
			ended = o.Ended.UTC().Format(time.RFC3339)
		}
		rows = append(rows, []string{
			"outage", o.Host, o.Test, o.Opened.UTC().Format(time.RFC3339), ended, "", "", "", "", seconds(o.Down), seconds(o.Silenced), "", "", "", "",
			strings.Join(o.Proof(), "; "),
		})
	}
	if r.Customers {
		dropOwnColumns(rows)
	}
	return WriteCSV(w, rows)
}

// dropOwnColumns leaves the columns that customers understand. The first row is the header.
func dropOwnColumns(rows [][]string) {
	rows[0][slices.Index(rows[0], "evidence")] = "notes" // Their report has no evidence.
	for _, name := range ownColumns {
		column := slices.Index(rows[0], name)
		for i := range rows {
			rows[i] = slices.Delete(rows[i], column, column+1)
		}
	}
}

// WriteCSV writes a table whose texts stay texts in a spreadsheet.
func WriteCSV(w io.Writer, rows [][]string) error {
	out := csv.NewWriter(w)
	for _, row := range rows {
		for i := range row {
			row[i] = harmless(row[i])
		}
		if err := out.Write(row); err != nil {
			return err
		}
	}
	out.Flush()
	return out.Error()
}

// harmless stops spreadsheets from taking text for a formula. No number in the table is negative.
func harmless(cell string) string {
	if cell != "" && strings.ContainsRune("=+-@\t\r", rune(cell[0])) {
		return "'" + cell
	}
	return cell
}

func seconds(d events.Millis) string {
	return strconv.FormatFloat(d.Duration().Seconds(), 'f', -1, 64)
}

func number(f float64) string {
	if f == 0 {
		return ""
	}
	return strconv.FormatFloat(f, 'f', -1, 64)
}

func optional(f *float64) string {
	if f == nil {
		return ""
	}
	return strconv.FormatFloat(*f, 'f', -1, 64)
}
