package postgres

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// Spare returns a second server on a Unix socket, which has no data until s switches over to it. It
// also returns a URL that lists both servers, s first.
func (s *Server) Spare() (spare *Server, url string) {
	spare = s.At(s.dir + "2")
	_, host, _ := strings.Cut(spare.URL(), "host=")
	return spare, s.URL() + "," + host
}

// SwitchOverTo stops both servers, and promotes next as a standby that has all commits of s. If s
// is started again, it is an outdated server that accepts writes.
func (s *Server) SwitchOverTo(ctx context.Context, next *Server) error {
	next.Stop()
	s.Stop()
	if err := os.RemoveAll(next.dir); err != nil {
		return err
	}
	out, err := exec.CommandContext(ctx, "cp", "-Rp", s.dir, next.dir).CombinedOutput()
	if err != nil {
		return fmt.Errorf("copy the database: %w: %s", err, out)
	}
	if err := os.WriteFile(filepath.Join(next.dir, "standby.signal"), nil, 0o644); err != nil {
		return err
	}
	if err := next.Start(ctx); err != nil {
		return err
	}
	return next.Exec(ctx, "SELECT pg_promote()")
}
