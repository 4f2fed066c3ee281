package io.ringhold.server.edge.login;

import static java.util.stream.Collectors.toUnmodifiableSet;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// Prints a request for the audit log. It prints only the fields that are listed here, so a new
/// field that holds a value or a secret stays out of the log without anybody thinking of it.
final class AuditedFields {
  /// Each line has a message of the admin API, and then fields of it.
  private static final String LIST =
      """
      MarkDigestRequest shard
      ReadDigestRequest shard index
      ReadHistoryRequest arc after_version old_values record_ms wait advance_time
      ReadHistoryRequest archived_at_ms keyspace_id ranges
      ReadHistoryRequest.Range start end
      ReadAvailableChangesRequest keyspace_id shard position all_keys
      AvailablePosition next_key complete_at_ms
      OpenBackupRequest cluster_id arc digest_on_request
      DigestBackupRequest checkpoint after_version
      ReadBackupFileRequest checkpoint file
      RecoverRequest confirm_plan_id
      CancelRecoveryRequest plan_id
      ReserveShardRequest arc
      UploadShardRequest shard version file offset checksum last
      InstallShardRequest arc version nodes
      RestoreValueRequest keyspace key
      ShardArc shard start end
      NodeRequest node epoch
      ReplaceNodeRequest node replacement epoch force
      RebalanceRequest epoch dry_run
      SetReplicationRequest replication epoch dry_run
      MovesRequest epoch
      CancelMoveRequest id epoch
      LimitMovesRequest epoch at_once bytes_per_second
      MoveShardRequest shard from_node to_node epoch
      SplitShardRequest shard epoch border
      TransferLeaderRequest shard to_node
      CreateKeyspaceRequest name key_bytes_max value_bytes_max epoch available
      DropKeyspaceRequest name epoch
      LimitKeyspaceRequest name key_bytes_max value_bytes_max epoch
      SetKeyspaceQuotaRequest name quota epoch
      SetQuorumsRequest name quorums epoch
      Available policy quorums
      Quorums n r w
      KeyspaceSize bytes keys
      AccessRequest catalogs_from_epoch
      SetRoleRequest role epoch
      DropRoleRequest name epoch
      Role name grants
      Grant permission keyspace start end
      SetUserRequest name roles epoch
      AddPasswordRequest user only epoch
      LimitUserRequest user operations_per_second bytes_per_second epoch
      DropUserRequest name epoch
      """;

  static final Set<String> NAMES =
      LIST.lines().flatMap(AuditedFields::fullNames).collect(toUnmodifiableSet());

  private AuditedFields() {}

  private static Stream<String> fullNames(String line) {
    String[] words = line.split(" ", -1);
    return Stream.of(words).skip(1).map(field -> "ringhold.admin.v1." + words[0] + "." + field);
  }

  static String print(Message request) {
    return TextFormat.printer().emittingSingleLine(true).printToString(listed(request));
  }

  /// Copies the listed fields. That also drops fields that this build does not know.
  private static Message listed(Message message) {
    Message.Builder copy = message.newBuilderForType();
    message
        .getAllFields()
        .forEach((field, value) -> {
          if (NAMES.contains(field.getFullName())) {
            copy.setField(field, listedPart(value));
          }
        });
    return copy.build();
  }

  private static Object listedPart(Object value) {
    return switch (value) {
      case Message message -> listed(message);
      case List<?> elements -> elements.stream().map(AuditedFields::listedPart).toList();
      default -> value;
    };
  }
}
