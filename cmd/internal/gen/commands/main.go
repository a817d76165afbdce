// Command commands writes docs/reference/commands.md from the help of throng and its commands.
//
// `make generate` runs it.
package main

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"

	"github.com/thronggrid/throng/cmd/internal/gen/generated"
)

//go:generate go run .

func main() { generated.Main("commands", files) }

func files() ([]generated.File, error) {
	commands, err := describe()
	if err != nil {
		return nil, err
	}
	return []generated.File{{Path: "docs/reference/commands.md", Text: []byte(page(commands))}}, nil
}

// command is one command in the output of throng describe.
type command struct{ Path, Heading, Short, Usage string }

// describe runs throng describe and returns all commands, starting with the root command.
func describe() (commands []command, err error) {
	cmd := exec.Command("go", "run", "./cmd/throng", "describe")
	cmd.Dir, cmd.Stderr = generated.Root, os.Stderr
	cmd.Env = append(os.Environ(), "CGO_ENABLED=0") // as in the normal build, to reuse its cache
	said, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("run throng describe: %w", err)
	}
	if err := json.Unmarshal(said, &commands); err != nil {
		return nil, fmt.Errorf("parse the output of throng describe: %w", err)
	}
	return commands, nil
}
