// Command sim runs the simulation's tests on the deterministic runtime of bench/replay:
//
//	go tool sim [-sim.bug=NAME] [flags of go test and of the simulation]
//
// With -sim.bug, it plants that bug of bench/mutant.
package main

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"slices"
	"strings"

	"github.com/thronggrid/throng/bench/mutant"
	"github.com/thronggrid/throng/bench/replay"
)

const simulation = "github.com/thronggrid/throng/shard/internal/sim"

const usage = `Usage: go tool sim [flags]

Runs the simulation so that one seed gives one run. It takes the flags of go test, and these:

  -sim.first N     the first seed (default 1)
  -sim.seeds N     how many seeds each test runs (default: TestSim 40, most scenarios 1)
  -sim.log         keep every run's log; with -v, print its path and hash
  -sim.bug NAME    plant a bug of bench/mutant/testdata/bugs.txt

Example: go tool sim -run TestSim -sim.first 42 -sim.seeds 1 -sim.log -v
The manual's page on the simulation has the other flags.
`

func main() {
	// An interrupt also reaches go test. Wait for it to end, and then remove the overlay.
	signal.Notify(make(chan os.Signal, 1), os.Interrupt)
	err := run(os.Args[1:])
	if err == nil {
		return
	}
	if _, reported := err.(*exec.ExitError); !reported {
		fmt.Fprintln(os.Stderr, "sim:", err)
	}
	os.Exit(1)
}

func run(args []string) error {
	switch {
	case hasFlag(args, "h", "help"):
		fmt.Print(usage)
		return nil
	case hasFlag(args, "race", "overlay", "tags", "ldflags"):
		return errors.New("-race, -overlay, -tags and -ldflags need the ordinary runtime: " +
			"use them with go test ./shard/internal/sim")
	}
	dir, err := os.MkdirTemp("", "throng-replay-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)

	flags := []string{simulation, "-count=1", "-vet=off", "-timeout=4h"}
	var sources map[string]string
	if bug, found := findFlag(args, "sim.bug"); found {
		var linkFlag string
		sources, linkFlag, err = mutant.Select(bug)
		if err != nil {
			return err
		}
		flags = append(flags, "-ldflags="+linkFlag+" -X "+simulation+".plantedBug="+bug)
	}
	toolchain, err := replay.New(dir, sources)
	if err != nil {
		return err
	}
	if toolchain.Unfit != nil {
		fmt.Fprintln(os.Stderr, "sim: seeds will not replay, because", toolchain.Unfit)
	}
	test := toolchain.Command("test", append(flags, args...)...)
	test.Stdout = os.Stdout
	test.Stderr = os.Stderr
	return test.Run()
}

// findFlag returns the value of a flag. Package flag would reject the flags that are for go test.
func findFlag(args []string, name string) (value string, found bool) {
	for i, arg := range args {
		key, value, joined := strings.Cut(arg, "=")
		if key != "-"+name && key != "--"+name {
			continue
		}
		if !joined && i+1 < len(args) {
			value = args[i+1]
		}
		return value, true
	}
	return "", false
}

func hasFlag(args []string, names ...string) bool {
	return slices.ContainsFunc(names, func(name string) bool {
		_, found := findFlag(args, name)
		return found
	})
}
