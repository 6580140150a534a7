package owntable

import (
	"maps"
	"slices"
	"sync"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

// Row is all that is stored about a link.
type Row struct {
	Identity validate.Identity
	Configs  []link.Config
	Half     fsm.Half
}

// columns are a row as a database has it. encoding/json keeps all of identity and half.
type columns struct {
	identity validate.Identity
	configs  []byte // with the secrets, so encrypt this column
	half     fsm.Half
}

func (r Row) columns() columns {
	configs := (&link.CreateRequest{Configs: r.Configs}).AppendJSON(nil) // json.Marshal would lose the secrets
	return columns{r.Identity, configs, r.Half}
}

func (c columns) row() Row {
	return Row{c.identity, link.DecodeCreateRequest(c.configs).Configs, c.half}
}

// Table stands for a table of your database with three unique indexes: on the name, on the prefix unless that is
// empty, and on the id. Draft.Admit sees no row that another transaction has yet to commit, so without the indexes, two
// concurrent requests could both take one prefix. The zero Table is empty.
type Table struct {
	mu sync.Mutex
	tx Tx
}

// Tx is a transaction. It has no rollback, so write last.
type Tx struct {
	rows     map[string]columns
	byPrefix map[string]string
	byID     map[link.ID]string
}

// Transact runs a transaction.
func (t *Table) Transact(do func(*Tx) error) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.tx.rows == nil {
		t.tx = Tx{map[string]columns{}, map[string]string{}, map[link.ID]string{}}
	}
	return do(&t.tx)
}

// Rows returns all rows, sorted by name.
func (t *Table) Rows() (rows []Row) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, name := range slices.Sorted(maps.Keys(t.tx.rows)) {
		rows = append(rows, t.tx.rows[name].row())
	}
	return rows
}

// Identity returns the identity of a link, which is zero if there is no such link.
func (t *Table) Identity(name string) validate.Identity {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.tx.rows[name].identity
}

// Get reads a row, and locks it until the transaction ends, as SELECT ... FOR UPDATE does.
func (tx *Tx) Get(name string) (Row, error) {
	stored, exists := tx.rows[name]
	if !exists {
		return Row{}, validate.LinkMissing.Err(name)
	}
	return stored.row(), nil
}

// Identities yields the identity of each link.
func (tx *Tx) Identities(yield func(validate.Identity) bool) {
	for _, stored := range tx.rows {
		if !yield(stored.identity) {
			return
		}
	}
}

// Insert adds a row.
func (tx *Tx) Insert(row Row) error {
	if _, exists := tx.rows[row.Identity.Name]; exists {
		return validate.NameTaken.Err(row.Identity.Name)
	}
	return tx.Update(row)
}

// Update replaces a row.
func (tx *Tx) Update(row Row) error {
	half := row.Identity
	if owner, isTaken := tx.byPrefix[half.Prefix]; isTaken && owner != half.Name {
		return validate.PrefixTaken.Err(half.Name)
	}
	if owner, isTaken := tx.byID[half.ID]; isTaken && owner != half.Name {
		return validate.IDTaken.Err(half.ID.String())
	}

	tx.Delete(half.Name)
	tx.rows[half.Name] = row.columns()
	tx.byID[half.ID] = half.Name
	if half.Prefix != "" {
		tx.byPrefix[half.Prefix] = half.Name
	}
	return nil
}

// Delete removes a row, and its entries in the indexes.
func (tx *Tx) Delete(name string) {
	half := tx.rows[name].identity
	delete(tx.rows, name)
	delete(tx.byPrefix, half.Prefix)
	delete(tx.byID, half.ID)
}
