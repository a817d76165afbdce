// Package redis starts or connects to a Redis-compatible server, and reads its configuration.
package redis

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/thronggrid/throng/bench/process"
)

// pollEvery is the interval between readiness checks. It is short because it limits the precision
// of the measured restart time.
const pollEvery = 5 * time.Millisecond

// settings returns the configuration keys that affect speed and durability.
func settings() []string {
	return []string{"appendonly", "appendfsync", "no-appendfsync-on-rewrite",
		"auto-aof-rewrite-percentage", "save", "io-threads", "server-threads", "maxmemory", "hz",
		"tcp-backlog"}
}

// Server is a Redis, Valkey, KeyDB or other Redis-compatible server.
type Server struct {
	Addr          string
	Name, Version string            // as reported by the server
	Config        map[string]string // the settings that CONFIG GET returned
	Process       *process.Process  // nil for an external server

	command process.Command
}

// Start runs a Redis server on loopback with its files in dir, and waits until it answers. The
// server fsyncs before each reply. Automatic snapshots and log rewrites are turned off. The
// args are added to its command line.
func Start(ctx context.Context, program, dir string, args ...string) (*Server, error) {
	places, err := process.Loopback(1)
	if err != nil {
		return nil, err
	}
	s := &Server{Addr: places[0].Client}
	host, port, _ := net.SplitHostPort(s.Addr)
	s.command = process.Command{Name: program, Dir: dir, Args: append([]string{
		"--bind", host, "--port", port, "--dir", dir, "--daemonize", "no",
		"--appendonly", "yes", "--appendfsync", "always", "--save", "",
		"--auto-aof-rewrite-percentage", "0",
	}, args...)}
	if err := s.Restart(ctx); err != nil {
		return nil, err
	}
	if err := s.describe(ctx); err != nil {
		s.Kill()
		return nil, err
	}
	return s, nil
}

// At connects to a server that is already running at addr, and reads its version and settings.
func At(ctx context.Context, addr string) (*Server, error) {
	s := &Server{Addr: addr}
	return s, s.describe(ctx)
}

// Kill sends SIGKILL to the server. It does nothing for an external server.
func (s *Server) Kill() {
	if s.Process != nil {
		s.Process.Kill()
	}
}

// Restart restarts a killed server and waits until it has loaded its data.
func (s *Server) Restart(ctx context.Context) (err error) {
	if s.Process, err = process.Start(s.command); err != nil {
		return fmt.Errorf("%w (name it with --redis; for Redis on Debian: "+
			"apt-get install redis-server)", err)
	}
	err = s.Process.AwaitReady(ctx, pollEvery, func(ctx context.Context) error {
		_, err := s.Do(ctx, "DBSIZE") // Redis rejects this while it is loading data
		return err
	})
	if err != nil {
		s.Kill()
		return fmt.Errorf("start %s: %w", s.command.Name, err)
	}
	return nil
}

// Rewrite compacts the append-only file of a server created by Start, and waits for completion.
func (s *Server) Rewrite(ctx context.Context) error {
	if _, err := s.Do(ctx, "BGREWRITEAOF"); err != nil {
		return err
	}
	return s.Process.AwaitReady(ctx, pollEvery, func(ctx context.Context) error {
		info, err := s.info(ctx, "persistence")
		if err == nil && (info["aof_rewrite_in_progress"] != "0" ||
			info["aof_rewrite_scheduled"] != "0" || info["aof_last_bgrewrite_status"] != "ok") {
			err = errors.New("the append-only file rewrite has not succeeded")
		}
		return err
	})
}

// Durable reports whether the server is configured to fsync before each reply.
func (s *Server) Durable() bool {
	return s.Config["appendonly"] == "yes" && s.Config["appendfsync"] == "always"
}

func (s *Server) describe(ctx context.Context) error {
	info, err := s.info(ctx, "server")
	if err != nil {
		return err
	}
	s.Config = map[string]string{}
	// Redis 6 accepts only one name per CONFIG GET. Errors are ignored, because hosted servers may
	// forbid the command.
	for _, name := range settings() {
		if words, err := s.Do(ctx, "CONFIG", "GET", name); err == nil && len(words) == 2 {
			s.Config[name] = words[1]
		}
	}
	// Other servers also report redis_version for compatibility, so look for their own version
	// fields first.
	others := []string{"valkey", "dragonfly", "garnet"}
	i := slices.IndexFunc(others, func(name string) bool { return info[name+"_version"] != "" })
	if i >= 0 {
		s.Name = others[i]
	} else if s.Name = "redis"; s.Config["server-threads"] != "" {
		s.Name = "keydb"
	}
	s.Version = cmp.Or(info[s.Name+"_version"], info["redis_version"])
	return nil
}

func (s *Server) info(ctx context.Context, section string) (map[string]string, error) {
	words, err := s.Do(ctx, "INFO", section)
	all := map[string]string{}
	for line := range strings.Lines(strings.Join(words, "")) {
		name, value, _ := strings.Cut(strings.TrimSpace(line), ":")
		all[name] = value
	}
	return all, err
}
