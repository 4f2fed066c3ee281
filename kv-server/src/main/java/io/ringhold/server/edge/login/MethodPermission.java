package io.ringhold.server.edge.login;

import io.ringhold.api.admin.v1.AdminGrpc;
import io.ringhold.api.v1.KvGrpc;
import java.util.Map;

/// The permission that each RPC method requires, apart from those on the keys of a request.
public enum MethodPermission {
  NOTHING("for everybody"),
  USER("for all users"),
  OBSERVE("for users with the permission 'observe'"),
  ADMIN("for users with the permission 'admin'"),
  NODE("for the cluster's nodes, by their certificates");

  private static final String ADMIN_SERVICE = AdminGrpc.SERVICE_NAME + "/";

  /// The permission of each method. Only nodes may call a method that is not listed.
  private static final Map<String, MethodPermission> METHODS =
      Map.ofEntries(
          Map.entry(KvGrpc.SERVICE_NAME + "/Put", USER),
          Map.entry(KvGrpc.SERVICE_NAME + "/Get", USER),
          Map.entry(KvGrpc.SERVICE_NAME + "/Delete", USER),
          Map.entry(KvGrpc.SERVICE_NAME + "/Batch", USER),
          Map.entry(KvGrpc.SERVICE_NAME + "/Txn", USER),
          Map.entry(KvGrpc.SERVICE_NAME + "/Turn", USER),
          Map.entry(KvGrpc.SERVICE_NAME + "/Scan", USER),
          Map.entry(KvGrpc.SERVICE_NAME + "/Edit", USER),
          Map.entry(KvGrpc.SERVICE_NAME + "/GetMany", USER),
          Map.entry(KvGrpc.SERVICE_NAME + "/DeleteMany", USER),
          Map.entry(KvGrpc.SERVICE_NAME + "/Count", USER),
          Map.entry(KvGrpc.SERVICE_NAME + "/DeleteRange", USER),
          Map.entry(KvGrpc.SERVICE_NAME + "/Pipeline", USER),
          Map.entry(KvGrpc.SERVICE_NAME + "/StreamingPipeline", USER),
          Map.entry(KvGrpc.SERVICE_NAME + "/Watch", USER),
          Map.entry(KvGrpc.SERVICE_NAME + "/AcquireLease", USER),
          Map.entry(KvGrpc.SERVICE_NAME + "/RenewLease", USER),
          Map.entry(KvGrpc.SERVICE_NAME + "/GetSiblings", USER),
          Map.entry(KvGrpc.SERVICE_NAME + "/Update", USER),
          Map.entry(KvGrpc.SERVICE_NAME + "/Sql", USER),
          Map.entry(KvGrpc.SERVICE_NAME + "/ClusterMap", USER),
          Map.entry(KvGrpc.SERVICE_NAME + "/Map", USER),
          Map.entry("grpc.health.v1.Health/Check", NOTHING),
          Map.entry("grpc.health.v1.Health/Watch", NOTHING),
          Map.entry("grpc.reflection.v1.ServerReflection/ServerReflectionInfo", USER),
          Map.entry("grpc.reflection.v1alpha.ServerReflection/ServerReflectionInfo", USER),
          Map.entry(ADMIN_SERVICE + "Status", OBSERVE),
          Map.entry(ADMIN_SERVICE + "Cluster", OBSERVE),
          Map.entry(ADMIN_SERVICE + "Health", OBSERVE),
          Map.entry(ADMIN_SERVICE + "Contents", OBSERVE),
          Map.entry(ADMIN_SERVICE + "Locks", ADMIN),
          Map.entry(ADMIN_SERVICE + "Recover", ADMIN),
          Map.entry(ADMIN_SERVICE + "CancelRecovery", ADMIN),
          Map.entry(ADMIN_SERVICE + "MarkDigest", ADMIN),
          Map.entry(ADMIN_SERVICE + "ReadDigest", ADMIN),
          Map.entry(ADMIN_SERVICE + "Flush", ADMIN),
          Map.entry(ADMIN_SERVICE + "ReserveShard", ADMIN),
          Map.entry(ADMIN_SERVICE + "UploadShard", ADMIN),
          Map.entry(ADMIN_SERVICE + "InstallShard", ADMIN),
          Map.entry(ADMIN_SERVICE + "RestoreValue", ADMIN),
          Map.entry(ADMIN_SERVICE + "ReadHistory", ADMIN),
          Map.entry(ADMIN_SERVICE + "ReadAvailableChanges", ADMIN),
          Map.entry(ADMIN_SERVICE + "DigestBackup", ADMIN),
          Map.entry(ADMIN_SERVICE + "OpenBackup", ADMIN),
          Map.entry(ADMIN_SERVICE + "ReadBackupFile", ADMIN),
          Map.entry(ADMIN_SERVICE + "DrainNode", ADMIN),
          Map.entry(ADMIN_SERVICE + "UndrainNode", ADMIN),
          Map.entry(ADMIN_SERVICE + "BeginMaintenance", ADMIN),
          Map.entry(ADMIN_SERVICE + "EndMaintenance", ADMIN),
          Map.entry(ADMIN_SERVICE + "RemoveNode", ADMIN),
          Map.entry(ADMIN_SERVICE + "ReplaceNode", ADMIN),
          Map.entry(ADMIN_SERVICE + "Rebalance", ADMIN),
          Map.entry(ADMIN_SERVICE + "PauseMoves", ADMIN),
          Map.entry(ADMIN_SERVICE + "ResumeMoves", ADMIN),
          Map.entry(ADMIN_SERVICE + "CancelMove", ADMIN),
          Map.entry(ADMIN_SERVICE + "LimitMoves", ADMIN),
          Map.entry(ADMIN_SERVICE + "SetReplication", ADMIN),
          Map.entry(ADMIN_SERVICE + "MoveShard", ADMIN),
          Map.entry(ADMIN_SERVICE + "SplitShard", ADMIN),
          Map.entry(ADMIN_SERVICE + "TransferLeader", ADMIN),
          Map.entry(ADMIN_SERVICE + "CreateKeyspace", ADMIN),
          Map.entry(ADMIN_SERVICE + "DropKeyspace", ADMIN),
          Map.entry(ADMIN_SERVICE + "LimitKeyspace", ADMIN),
          Map.entry(ADMIN_SERVICE + "SetKeyspaceQuota", ADMIN),
          Map.entry(ADMIN_SERVICE + "SetQuorums", ADMIN),
          Map.entry(ADMIN_SERVICE + "Access", ADMIN),
          Map.entry(ADMIN_SERVICE + "SetRole", ADMIN),
          Map.entry(ADMIN_SERVICE + "DropRole", ADMIN),
          Map.entry(ADMIN_SERVICE + "SetUser", ADMIN),
          Map.entry(ADMIN_SERVICE + "AddPassword", ADMIN),
          Map.entry(ADMIN_SERVICE + "LimitUser", ADMIN),
          Map.entry(ADMIN_SERVICE + "DropUser", ADMIN));

  private final String meaning;

  MethodPermission(String meaning) {
    this.meaning = meaning;
  }

  String meaning() {
    return meaning;
  }

  public static MethodPermission of(String method) {
    return METHODS.getOrDefault(method, NODE);
  }
}
