package kafka

import (
	"context"
	_ "embed"
	"errors"
	"fmt"
	"hash/crc32"
	"os"
	"os/exec"
	"path/filepath"
)

// Version is the version of Apache Kafka that this package runs.
const Version = "4.4.0"

//go:embed pom.xml
var pom []byte

// Java returns a command that runs a class, or a program in one .java file, with Kafka's jars. The first arguments
// may be options of the JVM. On Linux, the process also ends if the caller crashes.
//
// The first call on a machine downloads the jars with Maven, into kafka-jars in the user's cache directory.
func Java(ctx context.Context, args ...string) (*exec.Cmd, error) {
	jars, err := downloadJars(ctx)
	if err != nil {
		return nil, err
	}

	// These processes are short-lived and share few cores, so the optimizing compiler costs more than it saves.
	options := []string{
		"-Xmx768m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData",
		"-Dorg.slf4j.simpleLogger.defaultLogLevel=warn", "-cp", filepath.Join(jars, "*"),
	}
	cmd := exec.CommandContext(ctx, "java", append(options, args...)...)
	cmd.SysProcAttr = endWithParent()
	return cmd, nil
}

// findPrograms returns an error if Java is missing, or if Maven is missing and needed.
func findPrograms() error {
	if _, err := exec.LookPath("java"); err != nil {
		return errors.New("kafka: Java is not installed: install a JDK of version 25 or later, such as Debian's package openjdk-25-jdk-headless")
	}
	if _, downloaded, err := jarDirectory(); err != nil || downloaded {
		return err
	}
	if _, err := exec.LookPath("mvn"); err != nil {
		return errors.New("kafka: Maven, which downloads Apache Kafka, is not installed: install Debian's package maven, or put mvn on the PATH")
	}
	return nil
}

func jarDirectory() (dir string, exists bool, err error) {
	cache, err := os.UserCacheDir()
	if err != nil {
		return "", false, err
	}

	dir = filepath.Join(cache, "kafka-jars", fmt.Sprintf("%s-%08x", Version, crc32.ChecksumIEEE(pom))) // another list has other jars
	_, err = os.Stat(dir)
	if errors.Is(err, os.ErrNotExist) {
		return dir, false, nil
	}
	return dir, err == nil, err
}

// downloadJars returns the directory with the jars. It appears only when it is complete.
func downloadJars(ctx context.Context) (dir string, err error) {
	if err := findPrograms(); err != nil {
		return "", err
	}
	dir, exists, err := jarDirectory()
	if err != nil || exists {
		return dir, err
	}

	if err := os.MkdirAll(filepath.Dir(dir), 0o755); err != nil {
		return "", err
	}
	partial, err := os.MkdirTemp(filepath.Dir(dir), Version+".")
	if err != nil {
		return "", err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(partial)) }()
	project := filepath.Join(partial, "pom.xml")
	if err := os.WriteFile(project, pom, 0o644); err != nil {
		return "", err
	}

	maven := exec.CommandContext(ctx, "mvn", "-q", "-B", "-f", project, "-Dkafka="+Version, "dependency:copy-dependencies", "-DoutputDirectory="+partial)
	maven.SysProcAttr = endWithParent()
	if out, err := maven.CombinedOutput(); err != nil {
		return "", fmt.Errorf("kafka: downloading Apache Kafka %s with Maven: %w\n%s", Version, err, out)
	}
	if err := os.Rename(partial, dir); err != nil && !errors.Is(err, os.ErrExist) { // another process may have been faster
		return "", err
	}
	return dir, nil
}
