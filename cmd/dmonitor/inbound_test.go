package main

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"
)

// sendAlert stands in for curl in sessions, and prints the reply: send-alert URL -d BODY.
func sendAlert() {
	res, err := http.Post(os.Args[1], "application/json", strings.NewReader(os.Args[3]))
	if err != nil {
		fmt.Println(err)
		return
	}
	defer res.Body.Close()
	body, _ := io.ReadAll(res.Body)
	fmt.Printf("%d %s", res.StatusCode, body)
}
