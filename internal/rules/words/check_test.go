package words

import (
	"slices"
	"testing"
)

// A page's own text may have only the placeholders that are filled, and a list must have all names.
func TestCheck(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		key       Key
		own, want string
	}{
		{PlannedText, "Jusqu'à {until}, enfin.", ""},
		{PlannedText, "À {time}", `"{time}" is no placeholder; this text may have {from}, {until}`},
		{PlannedText, "À {{until}}", `"{{until}}" is no placeholder; this text may have {from}, {until}`},
		{PlannedText, "À {until", `"{until" is no placeholder; this text may have {from}, {until}`},
		{Resolved, "Résolu à {time}", `"{time}" is no placeholder; this text has none`},
		{weekdays, "1,2,3,4,5,6,7", ""},
		{weekdays, "1,2,3,4,5", "want 7 names with commas between them, such as " + texts[weekdays].en},
		{months, "1,2,3,4,5,6,7", "want 12 names with commas between them, such as " + texts[months].en},
	} {
		var got string
		if err := Check(c.key, c.own); err != nil {
			got = err.Error()
		}
		if got != c.want {
			t.Errorf("%s: %s: got %q, want %q", c.key, c.own, got, c.want)
		}
	}
}

// A page in another language than the included ones lacks each text that it doesn't bring.
func TestUntranslated(t *testing.T) {
	t.Parallel()
	for _, language := range []string{"", "en", "en-GB", "de-CH"} {
		if got := (Words{Language: language}).Untranslated(); len(got) > 0 {
			t.Errorf("%q lacks %q", language, got)
		}
	}
	got := Words{Language: "fr", Own: map[string]string{string(And): "{first} et {last}"}}.Untranslated()
	if len(got) != len(texts)-1 || slices.Contains(got, string(And)) || !slices.IsSorted(got) {
		t.Errorf("French lacks %q", got)
	}
}
