package config

import (
	"os"
	"path/filepath"
)

// ProjectFile is the configuration file that "throng init" creates. Only the commands for
// developing server code read it without being told to.
const ProjectFile = "throng.yaml"

// OrProject selects the ProjectFile in dir, if it exists and s names no other file.
func (s Sources) OrProject(dir string) Sources {
	file := filepath.Join(dir, ProjectFile)
	if _, err := os.Lstat(file); err == nil && s.File == "" {
		s.File = file
	}
	return s
}
