// Package postgres runs a private PostgreSQL server, by default only on a Unix socket.
package postgres

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/thronggrid/throng/bench/process"
)

// ErrMissing means that PostgreSQL cannot be started, usually because it is not installed.
var ErrMissing = errors.New("PostgreSQL cannot be started here")

// Server is a PostgreSQL server. It is not safe for concurrent use.
type Server struct {
	bin      string // the directory with PostgreSQL's executables
	dir      string // the data directory
	settings []string
	tcpURL   string           // set by ListenTCP
	child    *process.Process // the last program started, or nil
}

const (
	// socketBytesMax is how long the path of a socket may be on all systems.
	socketBytesMax = 103
	socketName     = ".s.PGSQL.5432"
)

// Open starts a PostgreSQL server in dir, running initdb first if necessary. Each setting has the
// form "fsync=off".
func Open(ctx context.Context, dir string, settings ...string) (*Server, error) {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return nil, err
	}
	s := &Server{dir: filepath.Join(dir, "data"), settings: settings}
	if err := s.checkSocket(); err != nil {
		return nil, err
	}
	if s.bin, err = Find(); err != nil {
		return nil, err
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, err
	}
	if _, err = os.Stat(filepath.Join(s.dir, "PG_VERSION")); errors.Is(err, os.ErrNotExist) {
		err = s.make(ctx)
	}
	if err != nil {
		return nil, err
	}
	return s, s.Start(ctx)
}

// checkSocket fails if PostgreSQL could not create its socket in the data directory.
func (s *Server) checkSocket() error {
	socket := filepath.Join(s.dir, socketName)
	if len(socket) > socketBytesMax || strings.Contains(socket, ",") {
		return fmt.Errorf("%w: %s is too long for a socket or contains a comma; "+
			"use another directory", ErrMissing, socket)
	}
	return nil
}

// Find returns the directory of PostgreSQL's programs, which Debian keeps out of the PATH. It fails
// with ErrMissing if this process cannot run them.
func Find() (bin string, _ error) {
	if err := mayDemote(); err != nil {
		return "", err
	}
	if path, err := exec.LookPath("initdb"); err == nil && hasPrograms(filepath.Dir(path)) {
		return filepath.Dir(path), nil
	}
	newest := 0
	all, _ := filepath.Glob("/usr/lib/postgresql/*/bin") // fails only for a bad pattern
	for _, dir := range all {
		// The version is 0 if the directory's name is not a number.
		version, _ := strconv.Atoi(filepath.Base(filepath.Dir(dir)))
		if version > newest && hasPrograms(dir) {
			newest = version
			bin = dir
		}
	}
	if bin == "" {
		return "", fmt.Errorf("%w: initdb and postgres are neither in PATH nor in "+
			"/usr/lib/postgresql/*/bin; install PostgreSQL", ErrMissing)
	}
	return bin, nil
}

func hasPrograms(dir string) bool {
	for _, program := range []string{"initdb", "postgres"} {
		if _, err := exec.LookPath(filepath.Join(dir, program)); err != nil {
			return false
		}
	}
	return true
}

// make runs initdb in a temporary directory, which becomes the data directory on success.
func (s *Server) make(ctx context.Context) error {
	unfinished := s.dir + ".unfinished"
	if err := errors.Join(os.RemoveAll(unfinished), os.MkdirAll(unfinished, 0o700)); err != nil {
		return err
	}
	err := s.launch(unfinished, "initdb", "-U", "throng", "-A", "trust", "--no-sync",
		"-E", "UTF8", "--locale", "C")
	if err != nil {
		return err
	}
	if err := s.Wait(ctx); err != nil {
		s.child.Kill()
		return fmt.Errorf("initdb: %w; its log is %s", err, s.Log())
	}
	return os.Rename(unfinished, s.dir)
}

// Log returns the path of the server's log file.
func (s *Server) Log() string { return s.dir + ".log" }

// URL returns the server's connection URL.
func (s *Server) URL() string {
	if s.tcpURL != "" {
		return s.tcpURL
	}
	// Encode spaces as %20, because PostgreSQL's tools do not decode "+". Leave slashes unescaped,
	// for readability.
	host := strings.NewReplacer("+", "%20", "%2F", "/").Replace(url.QueryEscape(s.dir))
	return "postgres://throng@/postgres?host=" + host
}

// PID returns the ID of the server's main process, which is the parent of all its others.
func (s *Server) PID() int { return s.child.PID() }

// Exec runs a statement on a new connection.
func (s *Server) Exec(ctx context.Context, sql string) error {
	conn, err := pgx.Connect(ctx, s.URL())
	if err != nil {
		return err
	}
	defer conn.Close(ctx)
	_, err = conn.Exec(ctx, sql)
	return err
}

// ListenTCP restarts the server on a free loopback port, and changes URL to match. Every local user
// can reach that port, so it requires a password.
func (s *Server) ListenTCP(ctx context.Context) error {
	places, err := process.Loopback(1)
	if err != nil {
		return err
	}
	addr, password := places[0].Client, rand.Text()
	host, port, err := net.SplitHostPort(addr)
	if err != nil {
		return err
	}
	if err := s.Exec(ctx, "ALTER ROLE throng PASSWORD '"+password+"'"); err != nil {
		return err
	}
	s.Stop()
	const rules = "local all all trust\nhost all all samehost md5\n" // md5 also allows SCRAM
	if err := os.WriteFile(filepath.Join(s.dir, "pg_hba.conf"), []byte(rules), 0o600); err != nil {
		return err
	}
	s.settings = append(slices.Clip(s.settings), "listen_addresses="+host, "port="+port)
	s.tcpURL = "postgres://throng:" + password + "@" + addr + "/postgres?sslmode=disable"
	return s.Start(ctx)
}

// Start starts a stopped server and waits until it accepts connections.
func (s *Server) Start(ctx context.Context) error {
	args := []string{"-k", ".", "-c", "listen_addresses="}
	for _, x := range s.settings {
		args = append(args, "-c", x)
	}
	if err := s.launch(s.dir, "postgres", args...); err != nil {
		return err
	}
	err := s.child.AwaitReady(ctx, 20*time.Millisecond, func(ctx context.Context) error {
		conn, err := pgx.Connect(ctx, s.URL())
		if err != nil {
			return err
		}
		return conn.Close(ctx)
	})
	if err != nil {
		s.Kill()
		return fmt.Errorf("start PostgreSQL (its log is %s): %w", s.Log(), err)
	}
	return nil
}

// Wait waits until the server exits or ctx ends, and returns the corresponding error.
func (s *Server) Wait(ctx context.Context) error {
	select {
	case <-s.child.Done():
		return s.child.Wait()
	case <-ctx.Done():
		return ctx.Err()
	}
}

// Kill ends the server and its connections as a crash would.
func (s *Server) Kill() { s.end(os.Kill) }

// Stop shuts the server down cleanly, without waiting for clients to disconnect.
func (s *Server) Stop() { s.end(os.Interrupt) }

func (s *Server) end(with os.Signal) {
	if s.child != nil {
		_ = s.child.Signal(with)
		<-s.child.Done()
	}
}

// launch starts one of PostgreSQL's programs on a data directory. The program's output is appended
// to the server's log file.
func (s *Server) launch(dir, program string, args ...string) error {
	log, err := os.OpenFile(s.Log(), os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
	if err != nil {
		return err
	}
	defer log.Close()
	data, err := os.Open(dir)
	if err != nil {
		return err
	}
	defer data.Close()
	c := exec.Command(filepath.Join(s.bin, program), args...)
	process.Bind(c)
	path, err := demote(c, data)
	if err != nil {
		return err
	}
	c.Args, c.Stdout, c.Stderr = append(c.Args, "-D", path), log, log
	s.child, err = process.Launch(c, nil, nil)
	return err
}
