package shop

import (
	"flag"
	"os"
	"path/filepath"
	"testing"
)

var update = flag.Bool("update", false, "write the files in demo/etc anew")

// The containers have the same shop as "dmonitor demo".
func TestContainersHaveTheShop(t *testing.T) {
	for name, want := range Files(Place{Address: "shop", HTTP: "8080", SSH: "2222", JobID: "00000000-0000-4000-8000-00000000de30", JobNode: "nyc"}) {
		file := filepath.Join("../etc", name)
		if *update {
			if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
				t.Fatal(err)
			}
			if err := os.WriteFile(file, []byte(want), 0o644); err != nil {
				t.Fatal(err)
			}
		}
		if got, err := os.ReadFile(file); err != nil || string(got) != want {
			t.Errorf("%s: %v; want\n%s", file, err, want)
		}
	}
}
