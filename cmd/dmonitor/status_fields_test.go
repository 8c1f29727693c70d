package main

import (
	"encoding"
	"encoding/json"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/internal/view"
)

// The fields of `dmonitor status --json` are part of the released interface. New ones may be added to testdata/golden/status_fields.txt;
// none may be removed or renamed.
func TestStatusJSONFields(t *testing.T) {
	data, err := os.ReadFile("testdata/golden/status_fields.txt")
	if err != nil {
		t.Fatal(err)
	}
	got, want := fieldsOf(reflect.TypeFor[view.Status](), ""), strings.Fields(string(data))
	slices.Sort(got)
	for _, f := range want {
		if !slices.Contains(got, f) {
			t.Errorf("%s is gone", f)
		}
	}
	for _, f := range got {
		if !slices.Contains(want, f) {
			t.Errorf("%s is new: add it to the file", f)
		}
	}
}

// fieldsOf lists the paths of all fields that a type has in JSON, such as down[].votes[].node.
func fieldsOf(t reflect.Type, path string) (out []string) {
	if t.Implements(reflect.TypeFor[json.Marshaler]()) || t.Implements(reflect.TypeFor[encoding.TextMarshaler]()) {
		return []string{path}
	}
	switch t.Kind() {
	case reflect.Pointer:
		return fieldsOf(t.Elem(), path)
	case reflect.Slice:
		return fieldsOf(t.Elem(), path+"[]")
	case reflect.Struct:
	default:
		return []string{path}
	}
	for f := range t.Fields() {
		name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		switch {
		case f.Anonymous && name == "":
			out = append(out, fieldsOf(f.Type, path)...)
		case f.IsExported() && name != "-":
			out = append(out, fieldsOf(f.Type, strings.TrimPrefix(path+"."+name, "."))...)
		}
	}
	return out
}
