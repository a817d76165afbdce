package wallet

import "github.com/thronggrid/throng/grid"

const (
	// AmountMax is the maximum balance.
	AmountMax = 1<<63 - 1
	// CurrenciesMax is the maximum number of currencies in a wallet.
	CurrenciesMax = 1000
	// CurrencyBytesMax is how long the name of a currency may be.
	CurrencyBytesMax = 255
	// MetadataBytesMax is the size of metadata that any server accepts. The setting
	// metadata_bytes_max usually allows more.
	MetadataBytesMax = 32 << 10
	// ChangesMax is how many changes one request may have.
	ChangesMax = 100
	// PageEntriesMax is how many entries of a ledger are listed at a time.
	PageEntriesMax = 100
)

// limits holds the limits that depend on the feature level.
type limits struct {
	amount                    int64
	currencies, currencyBytes int
}

// limitsOf returns the limits in force. Nodes of earlier releases cannot read larger wallets.
func limitsOf(s *grid.Services) limits {
	if !s.AtLevel(3) {
		return limits{1<<53 - 1, 100, 64}
	}
	return limits{AmountMax, CurrenciesMax, CurrencyBytesMax}
}
