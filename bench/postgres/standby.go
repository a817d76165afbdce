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

// MakeStandby copies the running server to a standby that receives no further commits.
func (s *Server) MakeStandby(ctx context.Context) error {
	backup, err := exec.LookPath(filepath.Join(s.bin, "pg_basebackup"))
	if err != nil {
		backup = "pg_basebackup"
	}
	out, err := exec.CommandContext(ctx, backup, "-N", "-c", "fast", "-d", s.URL(),
		"-D", s.standby()).CombinedOutput()
	if err == nil && os.Geteuid() == 0 { // the server runs as another user
		out, err = exec.Command("chown", "-R", "--reference", s.dir, s.standby()).CombinedOutput()
	}
	if err != nil {
		return fmt.Errorf("make a standby: %w: %s", err, out)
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
