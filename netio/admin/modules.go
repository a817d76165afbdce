package admin

import "net/http"

// Modules describes the script version that each node runs.
type Modules struct {
	Version uint64        `json:"version"` // the deployed version, or 0
	Modules []string      `json:"modules"` // module names on the responding node
	Nodes   []ModulesNode `json:"nodes"`   // live nodes only
	// Warnings lists problems found while loading the scripts: skipped files and missing functions.
	Warnings []string `json:"warnings,omitempty"`
}

// ModulesNode reports which version of the scripts one node runs.
type ModulesNode struct {
	Node    uint32 `json:"node"`
	Version uint64 `json:"version"`
	Error   string `json:"error,omitempty"` // why the deployed version failed to load
}

// modules responds with the script version that each node runs. A POST request reloads the scripts
// first.
func (s *Server) modules(r *http.Request) (any, error) {
	look, reload := s.options.Node.Modules, r.Method == http.MethodPost
	if look == nil {
		return nil, errNoCluster
	}
	m, err := look(r.Context(), reload)
	if err != nil {
		return nil, err
	}
	if reload {
		s.options.Logger.Warn("the modules were reloaded over HTTP", "version", m.Version)
	}
	return m, nil
}
