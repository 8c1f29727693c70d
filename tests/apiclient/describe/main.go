// Command describe prints the description of the API.
package main

import (
	"fmt"

	v1 "github.com/dmonitor/dmonitor/services/api/v1"
)

func main() { fmt.Print(string(v1.Description())) }
