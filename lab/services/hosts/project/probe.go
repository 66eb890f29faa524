// Prints what it can see of its host, and the order in which its goroutines run.
package main

import (
	"fmt"
	"os"
	"runtime"
	"time"
)

func main() {
	fmt.Println(os.Getwd())
	fmt.Println(os.Executable())
	fmt.Println(os.Args, os.Environ(), os.Getuid(), runtime.NumCPU())
	for now := range time.Tick(time.Second / 2) {
		for name := range map[string]bool{"a": true, "b": true, "c": true} {
			go fmt.Println(name, now, new(int))
		}
	}
}
