// App is the only program in a container whose health a test controls.
//
//	app serve        runs until it is killed
//	app crash        ends at once
//	app end          ends the first process, as if it had crashed
//	app break TEXT   makes the health command print TEXT and fail
//	app mend         makes it succeed again
//	app health       is the health command
package main

import (
	"fmt"
	"log"
	"os"
	"os/signal"
	"syscall"
)

const complaint = "/complaint"

func main() {
	var err error
	switch os.Args[1] {
	case "serve":
		stop := make(chan os.Signal, 1)
		signal.Notify(stop, syscall.SIGTERM)
		<-stop
	case "crash":
		os.Exit(3)
	case "end":
		err = syscall.Kill(1, syscall.SIGTERM)
	case "break":
		err = os.WriteFile(complaint, []byte(os.Args[2]), 0o600)
	case "mend":
		err = os.Remove(complaint)
	case "health":
		if text, err := os.ReadFile(complaint); err == nil {
			fmt.Println(string(text))
			os.Exit(1)
		}
		fmt.Println("all is well")
	}
	if err != nil {
		log.Fatal(err)
	}
}
