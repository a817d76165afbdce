//go:build !nakama149

package golang

import "github.com/heroiclabs/nakama-common/runtime"

func (i *initializer) initFleet(fleet runtime.FleetManagerInitializer, _ string) error {
	return fleet.Init(i.nk, fleetCallbacks{i.Module})
}
