package io.ringhold.server.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.bytes.Bytes;
import io.ringhold.ring.Arc;
import io.ringhold.storage.Engine;
import io.ringhold.storage.EngineListener;
import io.ringhold.storage.EngineOptions;
import io.ringhold.storage.io.DiskFileSystem;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// When tables may take the place of a shard's state.
class ReservationTest {
  private static final Bytes KEY = StorageKeys.prefix(1).concat(Bytes.utf8("a"));
  private static final Command PUT =
      new Command.Write(null, List.of(new Operation.Put(KEY, KEY, new Condition.None())));
  private static final Command DELETE =
      new Command.Write(null, List.of(new Operation.Delete(KEY, new Condition.None())));

  private Engine engine;
  private ShardMachine machine;
  private long index;

  @BeforeEach
  void open(@TempDir Path directory) {
    engine =
        Engine.open(new DiskFileSystem(), directory, EngineOptions.defaults(), EngineListener.NONE);
    machine = new ShardMachine(0, engine.openShard("shard"));
  }

  @AfterEach
  void close() {
    engine.close();
  }

  private Outcome apply(Command command) {
    return machine.apply(new LogEntry(1_000, List.of(command), true), 1, ++index).getFirst();
  }

  @Test
  void aShardWithAKeyIsNotReserved() {
    Command.Reserve seenEmpty = machine.reservation(Arc.ALL).orElseThrow();
    apply(PUT);
    assertThat(apply(seenEmpty)).isInstanceOf(Outcome.ConditionFailed.class);
    assertThat(machine.reservation(Arc.ALL)).isEmpty();
    apply(DELETE);
    assertThat(reserve().version()).isEqualTo(3);
  }

  @Test
  void whateverTheTablesWouldUndoOrHideVoidsThem() {
    assertVoidedBy(new Command.Reserve(Arc.ALL, 1));
    assertVoidedBy(PUT);
    apply(DELETE);
    assertVoidedBy(DELETE);
    assertVoidedBy(new Command.Split(1, 1, new UUID(0, 1), -5, List.of()));
    assertVoidedBy(new Command.KeepHistory(2_000, 0, 1_000, 1_000));
  }

  @Test
  void aWatchOfOneKeyspaceVoidsIt() {
    assertVoidedBy(
        new Command.KeepKeyspaceHistory(1, new Command.KeepHistory(2_000, 0, 1_000, 1_000)));
  }

  private void assertVoidedBy(Command command) {
    Command.Install install = reserve();
    apply(Command.Write.NOTHING);
    assertThat(machine.isReplacedBy(install)).as("before %s", command).isTrue();
    apply(command);
    assertThat(machine.isReplacedBy(install)).as("after %s", command).isFalse();
    assertThat(apply(install)).isInstanceOf(Outcome.ConditionFailed.class);
  }

  private Command.Install reserve() {
    var reserved = (Outcome.Written) apply(machine.reservation(machine.arc()).orElseThrow());
    return new Command.Install(machine.arc(), reserved.firstVersion());
  }

  @Test
  void theBytesOfBothCommandsStay() {
    var entry =
        new LogEntry(
            7,
            List.of(new Command.Reserve(new Arc(1, 2), 3), new Command.Install(new Arc(4, 5), 6)),
            true);
    byte[] stored =
        HexFormat.of()
            .parseHex(
                "02000000000000000700000002"
                    + "08000000000000000100000000000000020000000000000003"
                    + "09000000000000000400000000000000050000000000000006");
    assertThat(LogEntryCodec.encode(entry)).isEqualTo(stored);
    assertThat(LogEntryCodec.decode(ByteBuffer.wrap(stored))).isEqualTo(entry);
  }
}
