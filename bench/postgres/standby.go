package postgres

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
)

func (s *Server) standby() string { return s.dir + ".standby" }

// At returns a stopped server like s, with another data directory.
func (s *Server) At(dir string) *Server {
	return &Server{bin: s.bin, dir: dir, settings: s.settings}
}

// CopyFrom copies a running server's data to s, which must have none.
func (s *Server) CopyFrom(ctx context.Context, source *Server) error {
	backup, err := exec.LookPath(filepath.Join(s.bin, "pg_basebackup"))
	if err != nil {
		backup = "pg_basebackup"
	}
	out, err := exec.CommandContext(ctx, backup, "-N", "-c", "fast", "-d", source.URL(),
		"-D", s.dir).CombinedOutput()
	if err == nil && os.Geteuid() == 0 { // the server runs as another user
		out, err = exec.Command("chown", "-R", "--reference", source.dir, s.dir).CombinedOutput()
	}
	if err != nil {
		return fmt.Errorf("copy a database server: %w: %s", err, out)
	}
	return os.RemoveAll(filepath.Join(s.dir, socketName+".lock")) // it names the source's process
}

// MakeStandby copies the running server to a standby that receives no further commits.
func (s *Server) MakeStandby(ctx context.Context) error {
	if err := s.At(s.standby()).CopyFrom(ctx, s); err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(s.standby(), "standby.signal"), nil, 0o644)
}

// FailOver kills the server, and promotes the standby at the same URL.
func (s *Server) FailOver(ctx context.Context) error {
	s.end(syscall.SIGQUIT) // unlike Kill, this ends every connection before it returns
	if err := errors.Join(os.RemoveAll(s.dir), os.Rename(s.standby(), s.dir)); err != nil {
		return err
	}
	if err := s.Start(ctx); err != nil {
		return err
	}
	return s.Exec(ctx, "SELECT pg_promote()")
}
