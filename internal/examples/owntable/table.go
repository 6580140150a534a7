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
	// Serial is a number that the table never gives to another row. A link id is not enough for that, because a half that
	// is created again gets its old id from the other half.
	Serial   int64
	Identity validate.Identity
	Configs  []link.Config
	Half     fsm.Half
}

// columns are a row as a database has it. encoding/json keeps all of identity and half.
type columns struct {
	serial   int64
	identity validate.Identity
	configs  []byte // with the secrets, so encrypt this column
	half     fsm.Half
}

func (r Row) columns() columns {
	configs := (&link.CreateRequest{Configs: r.Configs}).AppendJSON(nil) // json.Marshal would lose the secrets
	return columns{r.Serial, r.Identity, configs, r.Half}
}

func (c columns) row() Row {
	return Row{c.serial, c.identity, link.DecodeCreateRequest(c.configs).Configs, c.half}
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
	rows       map[string]columns
	byPrefix   map[string]string
	byID       map[link.ID]string
	lastSerial int64
}

// Transact runs a transaction.
func (t *Table) Transact(do func(*Tx) error) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.tx.rows == nil {
		t.tx = Tx{rows: map[string]columns{}, byPrefix: map[string]string{}, byID: map[link.ID]string{}}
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

// Row returns the row of a link, whose Identity is zero if there is no such link.
func (t *Table) Row(name string) Row {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.tx.rows[name].row()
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

// Insert adds a row with the next serial.
func (tx *Tx) Insert(row Row) error {
	if _, exists := tx.rows[row.Identity.Name]; exists {
		return validate.NameTaken.Err(row.Identity.Name)
	}
	tx.lastSerial++
	row.Serial = tx.lastSerial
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
