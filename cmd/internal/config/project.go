package config

import (
	"os"
	"path/filepath"
)

// ProjectFile is the configuration file that "throng init" creates. Only development commands, such
// as "throng script test", read it by default.
const ProjectFile = "throng.yaml"

// OrProject falls back to the throng.yaml in dir, if it exists and s has no configuration file yet.
func (s Sources) OrProject(dir string) Sources {
	file := filepath.Join(dir, ProjectFile)
	if _, err := os.Lstat(file); err == nil && s.File == "" {
		s.File = file
	}
	return s
}

// IgnoresProject reports whether s names no file, although the current directory has a ProjectFile
// that sets script_dir.
func (s Sources) IgnoresProject() bool {
	if s.File != "" {
		return false
	}
	c, err := Load(Sources{File: ProjectFile})
	return err == nil && c.Scripts.Dir != ""
}
