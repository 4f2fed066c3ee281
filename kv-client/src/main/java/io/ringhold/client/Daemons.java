package io.ringhold.client;

/// Starts the threads of the client, none of which may keep a program from ending.
final class Daemons {
  private Daemons() {}

  static Thread start(String name, Runnable task) {
    var thread = new Thread(task, name);
    thread.setDaemon(true);
    thread.start();
    return thread;
  }
}
