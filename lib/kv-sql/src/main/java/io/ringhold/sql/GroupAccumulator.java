package io.ringhold.sql;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/// Accumulates the groups of a SELECT, each as a row of GROUP BY values and then aggregates.
final class GroupAccumulator {
  private final Statement.Grouping grouping;
  private final int width;
  private final TreeMap<List<SortKey>, List<Value>> groups = new TreeMap<>(SortKey::compare);
  private long bytes;

  GroupAccumulator(Statement.Grouping grouping, Cursor cursor) {
    this.grouping = grouping;
    this.width = grouping.by().size();
    cursor.keptOfWidth(width + grouping.aggregates().size()).forEach(this::keep);
    if (width == 0) {
      group(List.of());
    }
  }

  private List<SortKey> keyOf(List<Value> group) {
    return group.subList(0, width).stream().map(SortKey::ofGroup).toList();
  }

  private void keep(List<Value> group) {
    groups.put(keyOf(group), group);
    bytes += CallBudget.bytes(group);
    CallBudget.requireRoom(groups.size(), bytes);
  }

  private List<Value> group(List<Value> by) {
    List<Value> group = groups.get(keyOf(by));
    if (group == null) {
      group = new ArrayList<>(by);
      group.addAll(grouping.aggregates().stream().map(Aggregate::ofNoRows).toList());
      keep(group);
    }
    return group;
  }

  void add(Row row) {
    List<Value> group = group(row.compute(grouping.by()));
    for (int i = width; i < group.size(); i++) {
      Value next = grouping.aggregates().get(i - width).add(group.get(i), row);
      bytes += CallBudget.bytes(next) - CallBudget.bytes(group.set(i, next));
      CallBudget.requireRoom(groups.size(), bytes);
    }
  }

  List<List<Value>> rows() {
    return List.copyOf(groups.values());
  }
}
