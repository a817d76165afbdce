// Command overlay prints the value of the go command's -overlay flag that plants a bug of
// bench/mutant. It writes its files to bin.
package main

import (
	"fmt"
	"log"
	"os"

	"github.com/thronggrid/throng/bench/mutant"
)

func main() {
	log.SetFlags(0)
	if len(os.Args) != 2 {
		log.Fatal("usage: overlay BUG")
	}
	if err := os.MkdirAll("bin", 0o755); err != nil {
		log.Fatal(err)
	}
	path, err := mutant.Overlay("bin", os.Args[1])
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(path)
}
