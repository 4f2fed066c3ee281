package io.ringhold.verify.nemesis;

import io.ringhold.verify.NodeEnvironment;
import io.ringhold.verify.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Gives each node a disk that loses unsynced writes in a simulated power cut. Killing the process
/// would not lose them, because the kernel writes them later.
///
/// A disk is an ext4 file system in the file `disk` of the node's data directory, and covers that
/// directory in the sight of the server alone. So nothing has to be removed: the mount and its loop
/// device go with the server, however that ends. Linux only, and only for root.
public final class PowerCutDisks implements NodeEnvironment {
  /// The shell script that mounts a node's ext4 image, made from its data directory if missing, and
  /// starts the server. The mount options keep unsynced data from being written early.
  private static final String START =
      """
      set -e
      disk="$RINGHOLD_DATA_DIR/disk"
      mkdir -p "$RINGHOLD_DATA_DIR"
      if [ ! -e "$disk" ]; then
        truncate -s 4G "$RINGHOLD_DATA_DIR.disk"
        mkfs.ext4 -q -d "$RINGHOLD_DATA_DIR" "$RINGHOLD_DATA_DIR.disk" || { rm "$RINGHOLD_DATA_DIR.disk"; exit 1; }
        mv "$RINGHOLD_DATA_DIR.disk" "$disk"
      fi
      mount -t ext4 -o loop,commit=3600,noauto_da_alloc "$disk" "$RINGHOLD_DATA_DIR"
      exec "$@"
      """;

  private static final List<String> LAUNCHER =
      List.of("unshare", "--mount", "sh", "-c", START, "start");

  /// The Perl script that simulates a power cut: it stops the servers with SIGSTOP, and shuts their
  /// file systems down with EXT4_IOC_SHUTDOWN, without a flush.
  private static final String CUT =
      """
      my @disks = map { open my $disk, '<', $_ or die "$_: $!"; $disk } @ARGV;
      kill STOP => map m{^/proc/(\\d+)/}, @ARGV;
      for (@disks) { ioctl $_, 0x8004587d, my $how = pack('L', 2) or die "shutdown: $!" }
      """;

  /// The free space that a node keeps in reserve: the default of `ringhold.disk-free-mib-min`.
  private static final long RESERVE_BYTES = 256L << 20;

  private final NodeEnvironment base;

  private PowerCutDisks(NodeEnvironment base) {
    this.base = base;
  }

  /// Whether this process can mount an ext4 image and simulate a power cut on it. It tries both.
  public static boolean arePossible() {
    try {
      Path directory = Files.createTempDirectory("ringhold-disk-");
      try {
        var command = new ArrayList<>(List.of("env", "RINGHOLD_DATA_DIR=" + directory));
        command.addAll(LAUNCHER);
        command.addAll(cutting(List.of(directory)));
        Shell.run(command);
        return true;
      } finally {
        Files.deleteIfExists(directory.resolve("disk"));
        Files.delete(directory);
      }
    } catch (IOException _) {
      return false;
    }
  }

  /// Returns the message that names what power cuts need: root, Perl and ext4 on a loop device.
  public static String howToGetThem() {
    return "it needs root, perl, and ext4 on a loop device";
  }

  public static PowerCutDisks over(NodeEnvironment base) {
    return new PowerCutDisks(base);
  }

  @Override
  public Place next() throws IOException {
    return base.next().through(LAUNCHER);
  }

  /// Discards these nodes' unsynced writes all at once, then kills the nodes, even after an error.
  public void cut(List<ServerProcess> nodes) throws IOException {
    try {
      Shell.run(
          cutting(nodes.stream().map(node -> seenBy(node.pid(), node.dataDirectory())).toList()));
    } finally {
      nodes.forEach(ServerProcess::killAtOnce);
    }
  }

  /// Fills the disk of a running node until only these bytes are free above the node's reserve.
  void fill(ServerProcess node, long spareBytes) throws IOException {
    Path filler = fillerOf(node);
    String[] blocks =
        Shell.run("stat", "-f", "-c", "%a %S", filler.resolveSibling(".").toString())
            .strip()
            .split(" ", -1);
    long free = Long.parseLong(blocks[0]) * Long.parseLong(blocks[1]);
    Shell.run(
        "fallocate", "-l", Long.toString(free - RESERVE_BYTES - spareBytes), filler.toString());
  }

  void unfill(ServerProcess node) throws IOException {
    Files.deleteIfExists(fillerOf(node));
  }

  /// Returns the filler file for a node's disk. It is in `lost+found`, so never on the host's disk.
  private static Path fillerOf(ServerProcess node) {
    return seenBy(node.pid(), node.dataDirectory()).resolve("lost+found/filler");
  }

  static Path seenBy(long pid, Path directory) {
    return Path.of("/proc/" + pid + "/root" + directory);
  }

  /// Returns the command that cuts the power of these disks. It names each one's `lost+found`, so
  /// that it fails for a disk that is not mounted, and never shuts down the host's file system.
  static List<String> cutting(List<Path> disks) {
    var command = new ArrayList<>(List.of("perl", "-e", CUT));
    disks.forEach(disk -> command.add(disk.resolve("lost+found").toString()));
    return command;
  }
}
