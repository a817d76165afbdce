//go:build nakama149

package golang

import "github.com/heroiclabs/nakama-common/runtime"

func (i *initializer) initFleet(fleet runtime.FleetManagerInitializer, name string) error {
	return fleet.Init(i, i.nk, fleetCallbacks{i.Module}, name)
}
