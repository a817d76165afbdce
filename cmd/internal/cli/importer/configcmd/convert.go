package configcmd

import (
	"cmp"
	"fmt"
	"maps"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/cmd/internal/config/nakama"
	"github.com/thronggrid/throng/cmd/internal/secret"
	"github.com/thronggrid/throng/netio/credential"
)

// A conversion is a Throng configuration that is being built from Nakama's.
type conversion struct {
	from    settings // Nakama's keys that have not been converted yet
	to      *config.Config
	keysDir string
	secrets map[string]string // the files to create in keysDir, and their contents
	dropped []string          // notes that need no action
	review  []string          // notes on differences that can affect the game
}

func convert(from settings, keysDir string) (*conversion, error) {
	names := slices.Sorted(maps.Keys(from))
	if len(names) > 0 && !slices.ContainsFunc(names, func(name string) bool {
		_, known := nakama.Find(name)
		return known
	}) {
		return nil, fmt.Errorf("this is not Nakama's configuration: %q and all other keys are "+
			"unknown", names[0])
	}
	c := &conversion{from: maps.Clone(from), to: config.Default(), keysDir: keysDir,
		secrets: map[string]string{}}
	c.convertDefaults()
	c.convertAddresses()
	c.convertProviders()
	c.convertPatience()
	c.convertPrecision()
	c.convertGrace()
	c.convertWriteWait()
	queue := c.takeNumber("socket.outgoing_queue_size", 64)
	for _, name := range slices.Sorted(maps.Keys(c.from)) {
		c.convertKey(name)
	}
	if t := &c.to.Tokens; t.RefreshLife < t.SessionLife {
		t.RefreshLife = t.SessionLife
		c.warn("refresh_token_life: raised to session_token_life, which it must not be below")
	}
	c.raiseLimits(queue)
	const dir = "throng-data" // both servers default to "data", where Nakama keeps its modules
	c.set("data_dir", "data_dir", dir)
	c.warn("data_dir: set to %s, which must be on a persistent disk", dir)
	c.to.Node.ServerKeyFile = filepath.Join(keysDir, secret.Server.Base)
	c.to.Tokens.KeysFile = filepath.Join(keysDir, secret.TokenKeys)
	c.to.HTTP.AdminTokenFile = filepath.Join(keysDir, secret.Admin.Base)
	c.to.Cluster.SecretFile = filepath.Join(keysDir, secret.Cluster.Base)
	c.checkResult()
	return c, nil
}

func (c *conversion) warn(format string, args ...any) {
	c.review = append(c.review, fmt.Sprintf(format, args...))
}

// take returns the value of one of Nakama's keys, and marks the key as converted.
func (c *conversion) take(name string) string {
	defer delete(c.from, name)
	return c.from.text(name)
}

// set sets a Throng key from the Nakama key with the given name.
func (c *conversion) set(name, key string, values ...string) {
	k := c.to.Key(key)
	clamped, err := k.SetNearest(values)
	if err != nil {
		c.warn("%s: dropped, because %s does not accept its value: %v", name, key, err)
	} else if clamped {
		c.warn("%s: changed to %s, because %s must be %s", name, k.Text(), key, k.Range())
	}
}

// convertDefaults handles the keys that the file omits, but whose defaults a game depends on.
func (c *conversion) convertDefaults() {
	c.from.put("socket.server_key", cmp.Or(c.from.text("socket.server_key"), "defaultkey"))
	c.from.put("socket.write_timeout_ms", cmp.Or(c.from.text("socket.write_timeout_ms"), "10000"))
	if dir := c.from.text("data_dir"); dir != "" && c.from.text("runtime.path") == "" {
		c.from.put("runtime.path", filepath.Join(dir, "modules"))
	}
	for _, name := range []string{"session.encryption_key", "session.refresh_encryption_key"} {
		if key := c.from.text(name); key == "" || credential.IsNakamaDefault(key) {
			delete(c.from, name)
			c.warn("%s: Nakama's default is public, so players must log in again after the move",
				name)
		}
	}
	if c.from.text("runtime.http_key") == "" {
		c.warn("runtime.http_key: not set, and Nakama's default is public, so calls with that " +
			"key are refused. To keep the default, end the command with: " +
			"-- --runtime.http_key defaulthttpkey")
	}
}

func (c *conversion) convertAddresses() {
	host := strings.Trim(c.take("socket.address"), "[]")
	port := cmp.Or(c.take("socket.port"), "7350")
	c.set("socket.address, socket.port", "client_addr", net.JoinHostPort(host, port))
	if n, err := strconv.Atoi(port); err == nil && n > 1 {
		c.set("socket.port", "grpc_addr", net.JoinHostPort(host, strconv.Itoa(n-1)))
	}
	host, port = strings.Trim(c.take("console.address"), "[]"), c.take("console.port")
	if host+port != "" {
		c.set("console.address, console.port", "http_addr",
			net.JoinHostPort(cmp.Or(host, "127.0.0.1"), cmp.Or(port, "7351")))
		c.warn("http_addr: the console is at %s; set THRONG_CONFIG to this file, so that "+
			"'throng admin' and 'throng import nakama' find it", c.to.HTTP.Addr)
	}
}

func (c *conversion) convertKey(name string) {
	k, known := nakama.Find(name)
	text := c.from.text(name)
	switch {
	case !known:
		note := name + ": Nakama 3.40 has no such key, and ignores it too"
		if near := config.Nearest(name, nakama.Names()); near != "" {
			note += "; did you mean " + near + "?"
		}
		c.dropped = append(c.dropped, note)
	case text == "":
		c.dropped = append(c.dropped, name+": it is empty")
	case k.Review && text != "0" && text != "false":
		c.warn("%s: dropped; %s", name, k.Dropped)
	case k.Dropped != "":
		c.dropped = append(c.dropped, name+": "+k.Dropped)
	case k.File != "":
		c.secrets[k.File] = text + "\n"
		c.set(name, k.To, filepath.Join(c.keysDir, k.File))
	case k.List:
		c.set(name, k.To, c.from[name]...)
	case name == "runtime.env":
		c.set(name, k.To, variables(c.from[name])...)
	case strings.HasPrefix(name, "logger."):
		c.set(name, k.To, strings.ToLower(text))
	default:
		c.set(name, k.To, text+k.Unit)
	}
}

// variables returns runtime.env with one item per name. The last value of a name wins.
func variables(items []string) (unique []string) {
	for _, item := range items {
		name, value, _ := strings.Cut(item, "=")
		unique = slices.DeleteFunc(unique, func(u string) bool {
			return strings.HasPrefix(u, name+"=")
		})
		unique = append(unique, name+"="+value)
	}
	return unique
}

// checkResult adds notes on what Throng needs and Nakama's file cannot provide.
func (c *conversion) checkResult() {
	if dir := c.to.Scripts.Dir; dir == "" {
		c.warn("script_dir: set it to the directory of your modules, if you have any")
	} else if _, err := os.Stat(dir); err != nil {
		c.warn("script_dir: %s does not exist on this machine", dir)
	}
	c.warn("script_http_hosts, script_sql_url: set these if your modules use HTTP or SQL")
	c.warn("trusted_proxies: list your load balancers, or all players share one address's limits")
	c.checkProviders()
	if err := config.Validate("output", []byte(c.to.ChangedYAML())); err != nil {
		for line := range strings.SplitSeq(err.Error(), "\n") {
			c.warn("fix before starting: %s", strings.TrimSpace(line))
		}
	}
}
