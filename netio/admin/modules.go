package admin

import (
	"context"
	"crypto/sha256"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid/script/module"
	"github.com/thronggrid/throng/netio/admin/route"
)

// Modules describes the script version that each node runs.
type Modules struct {
	Version uint64        `json:"version"` // the deployed version, or 0
	Modules []string      `json:"modules"` // module names on the responding node
	Nodes   []ModulesNode `json:"nodes"`   // live nodes only
	// Warnings lists skipped files, missing functions, and rolled-back code that runs.
	Warnings []string `json:"warnings,omitempty"`
	// Earlier lists the versions with other files that still have matches, newest first.
	Earlier []EarlierVersion `json:"earlier_versions,omitempty"`
	// RolledBackMatches lists the matches that still run a version that was rolled back.
	RolledBackMatches []VersionedMatch `json:"rolled_back_matches,omitempty"`
	// Restored is the version whose files a rollback has deployed. Only a rollback sets it.
	Restored uint64 `json:"restored,omitempty"`
	// StoppedJobs lists the jobs that a rollback has stopped. Only a rollback sets it.
	StoppedJobs []StoppedJob `json:"stopped_jobs,omitempty"`
	// StoppedGifts lists the stopped gifts of the versions that a rollback has marked. Only a
	// rollback sets it.
	StoppedGifts []StoppedGift `json:"stopped_gifts,omitempty"`
}

// EarlierVersion counts the matches that still run a version of the modules.
type EarlierVersion struct {
	Version uint64 `json:"version"`
	Matches int    `json:"matches"`
}

// RolledBackMatchesMax is how many matches of rolled-back versions a reply lists.
const RolledBackMatchesMax = 1000

// VersionedMatch is an authoritative match, and the version of the modules that it runs.
type VersionedMatch struct {
	ID      string `json:"match_id"`
	Module  string `json:"module"`
	Version uint64 `json:"version"`
}

// StoppedJob is a job of a rolled-back version.
type StoppedJob struct {
	Job     string `json:"job"` // its type and subject, such as "cron:prizes"
	Node    uint32 `json:"node"`
	Version uint64 `json:"version"`
	Running bool   `json:"running"` // it was cancelled, but its code has not returned yet
}

// StoppedGift is a gift of a rolled-back version.
type StoppedGift struct {
	Name     string `json:"name"`
	Function string `json:"function"`
	Version  uint64 `json:"version"` // 0 if it was sent while a node started
}

// ModulesNode reports which version of the scripts one node runs.
type ModulesNode struct {
	Node    uint32 `json:"node"`
	Version uint64 `json:"version"`
	Error   string `json:"error,omitempty"` // why the deployed version failed to load
	// Build identifies the node's program by the start of its SHA-256, if it has a Go module.
	Build string `json:"build,omitempty"`
}

// DeployModules deploys an uploaded archive of modules to all nodes or to none.
var DeployModules = route.New(route.Spec{
	Name: "modules.deploy", Pattern: "POST /admin/modules/deploy", Scope: route.ModulesWrite,
	Doc: "Upload and deploy modules", Changes: true, Slow: true,
	BodyBytes: module.ArchiveBytesMax*4/3 + BodyBytesMax, // JSON holds the archive in base64
}, deployModules)

// DeployRequest holds built modules and their data files.
type DeployRequest struct {
	Archive []byte `json:"archive"` // from script.Modules.Archive
}

// Deployer is the node's side of DeployModules.
type Deployer func(ctx context.Context, archive []byte) (Modules, error)

func deployModules(c *route.Call, q *DeployRequest) (Modules, error) {
	c.Detail("sha256", fmt.Sprintf("%x", sha256.Sum256(q.Archive)))
	m, err := route.Service[Deployer](c)(c, q.Archive)
	if err == nil {
		c.Detail("version", m.Version)
	}
	return m, err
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

// The routes for earlier versions of the modules.
var (
	ListModuleVersions = route.New(route.Spec{Name: "modules.versions",
		Pattern: "GET /admin/modules/versions", Scope: route.ModulesRead,
		Doc: "List the deployed versions of the modules"}, listModuleVersions)
	RollBackModules = route.New(route.Spec{Name: "modules.rollback",
		Pattern: "POST /admin/modules/rollback", Scope: route.ModulesWrite, Changes: true,
		Slow: true, Doc: "Return to an earlier version of the modules"}, rollBackModules)
)

// ModuleVersions lists the deploys, newest first.
type ModuleVersions struct {
	Versions []ModuleVersion `json:"versions"`
}

// ModuleVersion describes a module.Kept.
type ModuleVersion struct {
	Version  int       `json:"version"`
	Deployed time.Time `json:"deployed,omitzero"`
	SHA256   string    `json:"sha256"`
	// State is "active", "kept", "rolled back", or "dropped" if the files are no longer kept.
	State string `json:"state"`
	// RolledBack is set if a rollback has replaced these files, even if they are active again.
	RolledBack bool `json:"rolled_back,omitempty"`
}

func listModuleVersions(c *route.Call, _ *route.Empty) (out ModuleVersions, _ error) {
	modules := module.Client{Calls: c.Calls}
	all, err := modules.Versions(c)
	if err != nil {
		return out, err
	}
	stored, err := modules.Stored(c)
	for i, k := range all {
		v := ModuleVersion{Version: int(k.Version), SHA256: k.SHA256, State: "kept",
			RolledBack: all.RolledBack(k.SHA256) != 0}
		switch {
		case i == 0:
			v.State = "active"
		case v.RolledBack:
			v.State = "rolled back"
		case !slices.Contains(stored, k.SHA256):
			v.State = "dropped"
		}
		if k.Time != 0 {
			v.Deployed = time.UnixMicro(k.Time).UTC()
		}
		out.Versions = append(out.Versions, v)
	}
	return out, err
}

// RollbackRequest names a kept version. The default is the newest that was not rolled back.
type RollbackRequest struct {
	Version int `json:"version,omitempty"`
}

// Rollback is the node's side of RollBackModules.
type Rollback func(ctx context.Context, version uint64) (Modules, error)

func rollBackModules(c *route.Call, q *RollbackRequest) (Modules, error) {
	m, err := route.Service[Rollback](c)(c, uint64(q.Version))
	c.Detail("to", m.Restored)
	if err != nil {
		return Modules{}, err
	}
	c.Detail("version", m.Version)
	return m, nil
}
