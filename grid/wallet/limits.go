package wallet

import "github.com/thronggrid/throng/grid"

const (
	// AmountMax is the maximum balance.
	AmountMax = 1<<63 - 1
	// CurrenciesMax is the default maximum number of currencies in a wallet.
	CurrenciesMax = 10_000
	// currenciesCeiling is the highest setting of wallet_currencies_max.
	currenciesCeiling = 100_000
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

// limits holds the limits that depend on the configuration.
type limits struct{ currencies int }

func limitsOf(s *grid.Services) limits {
	return limits{currencies: s.LimitOr(grid.CurrenciesBound, CurrenciesMax)}
}
