package kafka

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"syscall"
	"time"
)

// startTimeout ends a start or a shutdown that would hang.
const startTimeout = 5 * time.Minute

// Broker is one process of a cluster, with its data. The methods of one broker must not be called concurrently.
type Broker struct {
	id        int
	dir       string
	addresses map[string]string // by listener

	process *os.Process
	exited  chan struct{}
}

// Address returns the host and port of the listener that needs no login.
func (b *Broker) Address() string { return b.addresses[clientListener] }

// Log returns the warnings and errors that the broker has logged since its last start.
func (b *Broker) Log() ([]byte, error) { return os.ReadFile(b.logFile()) }

func (b *Broker) logFile() string    { return filepath.Join(b.dir, "log") }
func (b *Broker) configFile() string { return filepath.Join(b.dir, "server.properties") }
func (b *Broker) dataDir() string    { return filepath.Join(b.dir, "data") }

// Running reports whether the broker's process exists. It may be suspended.
func (b *Broker) Running() bool {
	select {
	case <-b.exited:
		return false
	default:
		return b.process != nil
	}
}

// Start starts the broker after Stop or Kill, with its data and ports, and returns when it serves clients. It does
// nothing more if the broker is running.
func (b *Broker) Start(ctx context.Context) error {
	if err := b.launch(ctx); err != nil {
		return err
	}
	return b.awaitStart(ctx)
}

func (b *Broker) launch(ctx context.Context) error {
	if b.Running() {
		return nil
	}
	cmd, err := Java(context.WithoutCancel(ctx), "-Dorg.slf4j.simpleLogger.log.kafka.server.KafkaRaftServer=info", "kafka.Kafka", b.configFile())
	if err != nil {
		return err
	}
	log, err := os.Create(b.logFile())
	if err != nil {
		return err
	}
	defer log.Close()

	cmd.Dir, cmd.Stdout, cmd.Stderr = b.dir, log, log
	if err := cmd.Start(); err != nil {
		return err
	}
	exited := make(chan struct{})
	b.process, b.exited = cmd.Process, exited
	go func() {
		_ = cmd.Wait() // the log says why it ended
		close(exited)
	}()
	return nil
}

func (b *Broker) awaitStart(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	for {
		running := b.Running()
		log, err := b.Log()
		switch {
		case err != nil:
			return err
		case !running:
			return fmt.Errorf("kafka: node %d does not start:\n%s", b.id, log)
		case bytes.Contains(log, []byte("Kafka Server started")):
			return nil
		case ctx.Err() != nil:
			return fmt.Errorf("kafka: waiting for node %d: %w\n%s", b.id, ctx.Err(), log)
		}
		time.Sleep(50 * time.Millisecond)
	}
}

// Stop shuts the broker down in good order: other replicas become the leaders first.
func (b *Broker) Stop() error {
	if err := errors.Join(b.signal(syscall.SIGTERM), b.Resume()); err != nil || !b.Running() {
		return err
	}
	select {
	case <-b.exited:
		return nil
	case <-time.After(startTimeout):
		return errors.Join(fmt.Errorf("kafka: node %d does not stop", b.id), b.Kill())
	}
}

// Kill ends the broker without any cleanup. The controller notices that after broker.session.timeout.ms.
func (b *Broker) Kill() error {
	if err := b.signal(os.Kill); err != nil || !b.Running() {
		return err
	}
	<-b.exited
	return nil
}

func (b *Broker) signal(signal os.Signal) error {
	if !b.Running() {
		return nil
	}
	if err := b.process.Signal(signal); err != nil && !errors.Is(err, os.ErrProcessDone) {
		return err
	}
	return nil
}
