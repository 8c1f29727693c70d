package imports

import (
	"slices"
	"strconv"
	"strings"
)

// comparesTexts notes where a condition may say something else because Gatus makes a text of both sides. Whether a value is a number or a
// text makes no difference to the converted conditions, except in these cases.
func (g *gatus) comparesTexts(c *check, k condition) {
	switch {
	case k.subject != "BODY" || k.function == "has":
	case k.function == "len":
		if k.path != "" {
			c.mayDiffer("checks with len() of a field, which has to be a list or a text, while Gatus counted the bytes of any other value")
		}
	case k.other != "":
		c.mayDiffer(`checks that compare two fields, for which 41 is not "41", and true is not "true", while in Gatus they were`)
	case k.compares():
		c.mayDiffer(`checks with < or > for which the value has to be a number, while Gatus read "2s" as 2000, and other texts, true and false as 0`)
	case slices.ContainsFunc(k.stored, func(name string) bool { return strings.Contains(k.value, name) }):
		c.mayDiffer(`suites that compare a stored value as the server wrote it, while Gatus stored "007" as 7, "1.10" as 1.1 and "True" as true`)
	case slices.ContainsFunc(k.values(), isNumberForGatus):
		c.mayDiffer(`checks that compare numbers: "007" no longer equals 7, and a value can now equal 1.0 or 1000000`)
	}
}

func isNumberForGatus(text string) bool {
	_, err := strconv.ParseInt(text, 0, 64)
	return err == nil || isNumber(text)
}
