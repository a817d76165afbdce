package postgres

import (
	"fmt"
	"net"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/process"
)

// Bouncer starts PgBouncer in transaction mode in front of s, which must have been started with
// StartOwn. The returned Server connects through PgBouncer. Settings are extra lines for
// PgBouncer's configuration file.
func (s *Server) Bouncer(t testing.TB, settings ...string) *Server {
	t.Helper()
	return BouncerFor(t, []*Server{s}, settings...)
}

// BouncerFor is like Server.Bouncer, but spreads the transactions over several servers.
func BouncerFor(t testing.TB, servers []*Server, settings ...string) *Server {
	t.Helper()
	program, err := exec.LookPath("pgbouncer")
	if err != nil {
		program = "/usr/sbin/pgbouncer"
	}
	dir := shortTempDir(t)
	file, users := filepath.Join(dir, "ini"), filepath.Join(dir, "users")
	check(t, os.WriteFile(users, []byte(`"throng" ""`+"\n"+`"game" ""`+"\n"), 0o644))
	// server_round_robin makes successive transactions use different server connections.
	check(t, os.WriteFile(file, fmt.Appendf(nil, "[databases]\n* = host=%s\n[pgbouncer]\n"+
		"unix_socket_dir=%s\nlisten_port=5432\nauth_type=trust\nauth_file=%s\n"+
		"pool_mode=transaction\nserver_round_robin=1\n%s\n",
		hostList(servers), dir, users, strings.Join(settings, "\n")), 0o644))
	cmd := exec.Command(program, "-q", file)
	if os.Getuid() == 0 { // PgBouncer refuses to run as root
		cmd = exec.Command(program, "-q", "-u", "nobody", file)
		check(t, os.Chown(dir, 65534, 65534))
	}
	check(t, cmd.Start())
	t.Cleanup(func() { _, _ = cmd.Process.Kill(), cmd.Wait() })
	process.Await(t.Context(), time.Minute, func() bool {
		var c net.Conn
		c, err = net.Dial("unix", filepath.Join(dir, ".s.PGSQL.5432"))
		return err == nil && c.Close() == nil
	})
	check(t, err)
	return &Server{url: "postgres://throng@/postgres?host=" + url.QueryEscape(dir)}
}

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
