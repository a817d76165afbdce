package main

import (
	"fmt"
	"os"

	"github.com/thronggrid/throng/lua"
	"github.com/thronggrid/throng/lua/series"
	"github.com/thronggrid/throng/lua/web"
	"github.com/thronggrid/throng/netio"
)

// openScripts reads the studio's modules; nil: there are none.
func (o *nodeOptions) openScripts(metrics *series.Set) (*lua.Runtime, error) {
	dir := o.config.Scripts.Dir
	if dir == "" {
		return nil, nil
	}
	modules, err := lua.Read(os.DirFS(dir))
	if err != nil {
		return nil, fmt.Errorf("read the modules in %s: %w", dir, err)
	}
	c := &o.config.Scripts
	return lua.New(lua.Options{Modules: modules, Log: o.log, Series: metrics,
		Web: web.Options{Hosts: c.HTTPHosts, Private: c.HTTPPrivate}}), nil
}

// startScripts runs the modules, and sets the hooks that they have registered.
func startScripts(scripts *lua.Runtime, edge *netio.Options, n lua.Node) error {
	if err := scripts.Start(n); err != nil {
		return err
	}
	hooks, err := scripts.Hooks()
	if err == nil {
		err = edge.Calls.SetHooks(hooks)
	}
	return err
}
